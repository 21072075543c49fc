package inspect

import (
	"context"
	"net"
	"slices"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/system/sockets"
)

const maxDialled, dialsAtOnce, dialTimeout = 200, 50, 3 * time.Second

// dialled are the explained instance, or else the enabled ones of the service in the clusters that the consumer asks for.
func dialled(ctx context.Context, s *cli.Session, key apiv1.InstanceKey, e apiv1.Explanation) ([]apiv1.Instance, error) {
	if e.Instance != nil {
		return []apiv1.Instance{*e.Instance}, nil
	}
	if key.IP != "" {
		return nil, nil
	}
	all, err := api.List[apiv1.Instance](ctx, s.API, api.Path("instances"), api.InstanceQuery(key))
	all = slices.DeleteFunc(all, func(in apiv1.Instance) bool { return !in.Enabled || in.Port == 0 })
	if clusters, _ := s.Cmd.Flags().GetString("clusters"); clusters != "" {
		asked := strings.Split(clusters, ",")
		all = slices.DeleteFunc(all, func(in apiv1.Instance) bool { return !slices.Contains(asked, in.Cluster) })
	}
	if len(all) > maxDialled {
		return nil, cli.Usagef("--dial takes at most %d instances, and the service has %d: name an address", maxDialled, len(all))
	}
	return all, err
}

// dial opens a TCP connection to each instance, and sends nothing.
func dial(ctx context.Context, instances []apiv1.Instance) []apiv1.Fact {
	facts := make([]apiv1.Fact, len(instances))
	var dials errgroup.Group
	dials.SetLimit(dialsAtOnce)
	for i, in := range instances {
		dials.Go(func() error {
			address := net.JoinHostPort(registry.BareIP(in.IP), strconv.Itoa(int(in.Port)))
			dialer := sockets.Dialer{Timeout: dialTimeout}
			conn, err := dialer.DialContext(ctx, "tcp", address)
			if err != nil {
				facts[i] = apiv1.Fact{Check: "dial", Detail: "this machine cannot reach " + address + ": " + err.Error()}
				return nil
			}
			facts[i] = apiv1.Fact{Check: "dial", OK: true, Detail: "this machine reaches " + address}
			return conn.Close()
		})
	}
	_ = dials.Wait() // a failure to close says nothing about the instance
	return facts
}

// judgeDials is nil if there were some, and all have succeeded. Each instance has a fact, in the same order.
func judgeDials(instances []apiv1.Instance, facts []apiv1.Fact) error {
	if len(facts) == 0 {
		return cli.Exitf(cli.ExitNotFound, "there is no such instance, so nothing was dialled")
	}
	var settings []string
	for i, in := range instances {
		switch {
		case facts[i].OK:
		case in.IgnoresWeight: // Dubbo has registered it
			settings = append(settings, "DUBBO_IP_TO_REGISTRY and DUBBO_PORT_TO_REGISTRY")
		default:
			settings = append(settings, "spring.cloud.nacos.discovery.ip and spring.cloud.nacos.discovery.port")
		}
	}
	failed := len(settings)
	if failed == 0 {
		return nil
	}
	slices.Sort(settings)
	return cli.Exitf(cli.ExitDiffers, "this machine cannot reach %d of %d. If it is in the consumers' network, set %s to an address that they reach",
		failed, len(facts), strings.Join(slices.Compact(settings), ", or "))
}

package client_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/rollcall-io/rollcall/client"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/server"
)

func publish(t *testing.T, c *client.Client, content string) {
	t.Helper()
	must(t, c.PublishConfig(t.Context(), client.Config{Name: shop, Content: content}))
}

func TestConfig_OnEveryProtocol(t *testing.T) {
	nodes := cluster.StartCalm(t, 1, nil)
	at := targetOf(nodes)
	for _, at.protocol = range []client.Protocol{client.HTTP, client.GRPC} {
		checkConfigs(t, at.client(t, func(o *client.Options) { o.Namespace = "" }), shop)
	}
	at.protocol = client.Auto
	for want, grpc := range map[client.Protocol]map[string]string{client.GRPC: at.grpc, client.HTTP: nil} {
		with := at
		with.grpc = grpc
		c := with.client(t, nil)
		if checkConfigs(t, c, shop); c.Protocol() != want {
			t.Errorf("Auto chose %s, want %s", c.Protocol(), want)
		}
	}
}

func TestWatchConfig_SurvivesTheLossOfItsNode(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		nodes, _ := startNodes(t, nil)
		all, followers := targetOf(nodes), nodes.Followers()
		inPublic := func(o *client.Options) { o.Namespace = "" }
		writer := newClient(t, nil, nodes.Leader().HTTP)
		publish(t, writer, "1")
		nodes.Sync()

		all.servers = []string{followers[0].HTTP, followers[1].HTTP}
		followers[1].Stop()
		var watchers []*states
		for _, all.protocol = range []client.Protocol{client.HTTP, client.GRPC} {
			watchers = append(watchers, watchConfig(t, all.client(t, inPublic), shop))
		}
		followers[1].Start()
		nodes.WaitReady()
		followers[0].Stop()
		publish(t, writer, "2")
		for _, w := range watchers {
			w.await(t, "1", "2")
		}
	})
}

// A load balancer sends the long polls to the leader, and the reads to a node that is cut off.
func TestWatchConfig_ANodeThatIsBehindTakesNobodyBack(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		nodes := cluster.StartCalm(t, 3, func(o *server.Options) { o.AuthOff = true }) // the balancer counts as another machine
		leader, behind := nodes.Leader(), nodes.Followers()[0]
		writer := newClient(t, nil, leader.HTTP)
		publish(t, writer, "1")
		nodes.Sync()
		nodes.Isolate(behind, cluster.Fault{Reset: true})
		publish(t, writer, "2")

		var reads atomic.Int32
		seen := watchConfig(t, newClient(t, nil, proxyTo(t, func(_ http.ResponseWriter, r *http.Request) string {
			if !strings.HasSuffix(r.URL.Path, "/listener") && reads.Add(1) == 2 {
				return behind.HTTP
			}
			return leader.HTTP
		})), shop)
		publish(t, writer, "3")
		seen.await(t, "2", "3")
	})
}

func TestConfig_AServiceThatIsOffIsUnavailableNotAbsent(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		nodes := cluster.StartCalm(t, 1, func(o *server.Options) { o.NoConfigService = true })
		s, at := startFake(t), targetOf(nodes)
		s.PutConfig("", shop.DataID, "1")
		for _, at.protocol = range []client.Protocol{client.HTTP, client.GRPC} {
			dir := t.TempDir()
			cached := func(o *client.Options) { o.CacheDir, o.Namespace = dir, "" }
			_, err := newClient(t, cached, s.URL()).GetConfig(t.Context(), shop)
			must(t, err)
			c := at.client(t, cached)
			watchConfig(t, c, shop).await(t, "cached 1")
			_, err = c.GetConfig(shortly(t), client.ConfigName{DataID: "other"})
			expectError(t, err, client.ErrUnavailable)
		}
	})
}

func TestWatchConfig_ManyChangesShareTheRoundTripsToADistantLeader(t *testing.T) {
	for _, protocol := range []client.Protocol{client.HTTP, client.GRPC} {
		memnet.Test(t, func(t *testing.T) {
			nodes := cluster.StartCalm(t, 3, nil)
			at := targetOf(nodes)
			at.protocol = protocol
			at.servers = []string{nodes.Followers()[0].HTTP}
			reader := at.client(t, func(o *client.Options) { o.Namespace = "" })
			writer := newClient(t, nil, nodes.Leader().HTTP)
			watchers := map[client.ConfigName]*states{}
			for i := range 32 {
				name := client.ConfigName{DataID: fmt.Sprint("part-", i)}
				watchers[name] = watchConfig(t, reader, name)
			}
			nodes.Isolate(nodes.Leader(), cluster.Fault{Delay: 100 * time.Millisecond})
			var writes errgroup.Group
			for name := range watchers {
				writes.Go(func() error { return writer.PublishConfig(t.Context(), client.Config{Name: name, Content: "1"}) })
			}
			must(t, writes.Wait())
			time.Sleep(6 * time.Second)
			for name, w := range watchers {
				if !slices.Contains(w.all(), "1") {
					t.Fatalf("over %v, %v has had %q", protocol, name, w.all())
				}
			}
		})
	}
}

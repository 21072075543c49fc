// Package migrate holds import and compare: the commands that move a fleet from Nacos to
// rollcall and back. docs/guide/migrate.md describes the procedure.
package migrate

import (
	"context"
	"errors"
	"maps"
	"net"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"
	"golang.org/x/sync/errgroup"
	"golang.org/x/time/rate"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/migrate/bridge"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/migrate/configsync"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/migrate/nacos"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
)

const sourceHelp = `

SOURCE is nacos://[USER@]HOST[:PORT][,HOST[:PORT]...][/CONTEXT], or nacos+https:// for TLS:
Nacos 1.x, 2.x or 3.x, or r-nacos. The password of USER is in ` + nacos.EnvPassword + "."

// Commands returns the top-level commands of this package.
func Commands() []*cobra.Command { return []*cobra.Command{newImport(), newCompare()} }

// migration is one run of a command that talks to both registries.
type migration struct {
	*cli.Session
	source     *nacos.Client
	limiter    *rate.Limiter // of requests to rollcall
	namespaces []string
	interval   time.Duration
	name       string // of the source
	configs    bool
	accounts   bool
	dump       string // the file that is the source, if there is no server
	noRecords  bool   // the cluster serves no configurations, and each further request for one would wait for its timeout
	syncer     *configsync.Syncer
	printing   sync.Mutex // services and configurations are followed at the same time
}

// Stream is that of the session, safe for concurrent use.
func (m *migration) Stream(v any, render func(*output.Text)) error {
	m.printing.Lock()
	defer m.printing.Unlock()
	return m.Session.Stream(v, render)
}

// Note is that of the session, safe for concurrent use.
func (m *migration) Note(format string, args ...any) {
	m.printing.Lock()
	defer m.printing.Unlock()
	m.Session.Note(format, args...)
}

// followBoth runs services and, with --configs, followConfigs beside it, until ctx ends or one fails.
func (m *migration) followBoth(ctx context.Context, services func(context.Context) error, mode configsync.Mode) error {
	group, ctx := errgroup.WithContext(ctx)
	group.Go(func() error { return services(ctx) })
	if m.configs {
		group.Go(func() error { return m.followConfigs(ctx, mode) })
	}
	return group.Wait()
}

// withSource gives cmd the flags that both commands share, and makes it run action.
func withSource(cmd *cobra.Command, interval time.Duration, action func(context.Context, *migration) error,
) *cobra.Command {
	var m migration
	flags := cmd.Flags()
	flags.StringSliceVarP(&m.namespaces, "namespace", "n", nil, "only the namespaces with these `ids`; default: all")
	flags.DurationVar(&m.interval, "interval", interval, "pause between two readings")
	flags.BoolVar(&m.configs, "configs", false, "include configurations")
	flags.BoolVar(&m.accounts, "accounts", false, "include passwords, roles and permissions, of all namespaces")
	flags.StringVar(&m.name, "name", "nacos", "the `name` of the source in the marks of its mirrors and the record of its configurations")
	limit := flags.Int("rate", 200, "at most this many `requests` per second to each registry, not counting heartbeats")
	cmd.Long += sourceHelp
	return cli.Remote(cmd, func(ctx context.Context, s *cli.Session, args []string) error {
		cfg, err := nacos.ParseURL(args[0])
		if isFile(args[0]) {
			m.dump, cfg, err = args[0], nacos.Config{}, nil
		}
		cfg.Password, cfg.Rate, cfg.Timeout = os.Getenv(nacos.EnvPassword), *limit, s.API.Config().Timeout
		switch {
		case err != nil:
			return cli.Usagef("%w", err)
		case cfg.User != "" && cfg.Password == "":
			return cli.Usagef("put the password of %s in %s", cfg.User, nacos.EnvPassword)
		case cfg.Rate <= 0:
			return cli.Usagef("--rate %d: must be positive", cfg.Rate)
		case m.interval <= 0:
			return cli.Usagef("--interval %s: must be positive", m.interval)
		case slices.Contains(m.namespaces, ""):
			return cli.Usagef("--namespace holds an empty id: the default namespace is public")
		case m.name == "" || m.name == bridge.RollcallName:
			return cli.Usagef("--name %q: must be neither empty nor %s", m.name, bridge.RollcallName)
		case m.configs && m.checkName() != nil:
			return m.checkName()
		}
		m.Session, m.source, m.limiter = s, nacos.New(cfg), rate.NewLimiter(rate.Limit(cfg.Rate), api.Workers)
		m.syncer = m.newSyncer()
		defer m.source.Close()
		return withExitCode(action(ctx, &m))
	})
}

// connect connects to the source, and refuses it if it is the target cluster: the two would never
// differ. A target that does not answer is left to the requests that follow.
func (m *migration) connect(ctx context.Context) error {
	if err := m.source.Connect(ctx); err != nil {
		return err
	}
	var target apiv1.Status
	id, status := m.source.ClusterID(ctx), api.Request{Path: api.Path("status"), Local: true}
	if id != "" && m.API.Do(ctx, status, &target) == nil && target.ClusterID == id {
		return cli.Usagef("the source and --addr are the same rollcall cluster: name the Nacos nodes as the source")
	}
	return nil
}

// requireNamespaces fails for a --namespace that is not among found, so that a typing mistake does
// not look like success.
func (m *migration) requireNamespaces(found []string) error {
	if missing := without(m.namespaces, found); len(missing) > 0 {
		return cli.Exitf(cli.ExitNotFound, "--namespace %s: found nothing there; give the id, not the display name",
			strings.Join(missing, ","))
	}
	return nil
}

// withExitCode classifies the errors of the source.
func withExitCode(err error) error {
	switch {
	case nacos.IsDenied(err):
		return cli.Exitf(cli.ExitDenied, "%w\nUse nacos://USER@HOST with an administrator, and the password in %s",
			err, nacos.EnvPassword)
	case errors.Is(err, nacos.ErrUnavailable):
		return cli.Exitf(cli.ExitUnavailable, "%w", err)
	}
	return err
}

// problems reports failures that last: once when they begin, and once when they end.
type problems map[string]error

func (p *problems) update(s *migration, now map[string]error) {
	for _, subject := range slices.Sorted(maps.Keys(now)) {
		if (*p)[subject] == nil {
			s.Note("Cannot %s, retrying: %s", subject, strings.Join(strings.Fields(now[subject].Error()), " "))
		}
	}
	for _, subject := range slices.Sorted(maps.Keys(*p)) {
		if now[subject] == nil {
			s.Note("No longer failing: %s.", subject)
		}
	}
	*p = now
}

func address(k apiv1.InstanceKey) string {
	return net.JoinHostPort(registry.BareIP(k.IP), strconv.Itoa(int(k.Port)))
}

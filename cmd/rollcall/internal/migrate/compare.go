package migrate

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/migrate/configsync"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/migrate/nacos"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/migrate/plan"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/system/clock"
)

func newCompare() *cobra.Command {
	cmd := &cobra.Command{
		Use:     "compare SOURCE",
		GroupID: cli.GroupInspect,
		Short:   "Show where Nacos and rollcall answer consumers differently; exits 7 if they do",
		Long: `Ask both registries for the instances of each service that has subscribers on either, as a
consumer would. A difference counts if it is still there after --interval. Without any
subscribers, all services are compared. --configs adds contents, types and attributes.
Users who cannot log in to rollcall, or have other rights there, are named too.

--switch-off asks every member of Nacos who still uses it, and compares all that import copies.
An AI resource of Nacos 3 blocks until rollcall serves it, or import --keep has left it behind.
It exits 0 if Nacos can be switched off, 7 if not, and with another code if it could not look
everywhere.`,
		Example: `  rollcall compare nacos://nacos.internal --all
  rollcall compare nacos://nacos.internal --follow -o json
  rollcall compare nacos://admin@n1,n2,n3 --switch-off`,
	}
	all := cmd.Flags().Bool("all", false, "also compare services without subscribers, and the settings that import copies")
	follow := cmd.Flags().Bool("follow", false, "keep comparing; print each difference when it appears and ends")
	switchOff := cmd.Flags().Bool("switch-off", false, "say whether Nacos can be switched off, or name what still uses it")
	return withSource(cmd, 5*time.Second, func(ctx context.Context, m *migration) error {
		if m.configs = m.configs || *switchOff; *switchOff && (*follow || len(m.namespaces) > 0) {
			return cli.Usagef("--switch-off judges all of Nacos once: it takes neither --follow nor --namespace")
		}
		if m.dump != "" {
			return cli.Usagef("compare needs a running Nacos; for a dump, run rollcall import FILE --accounts --dry-run")
		}
		if m.accounts && *follow {
			return cli.Usagef("--follow does not compare accounts: leave out one of --accounts and --follow")
		}
		if err := m.connect(ctx); err != nil {
			return err
		}
		if m.configs {
			if err := m.checkConfigs(ctx); err != nil {
				return err
			}
		}
		switch c := (comparer{m, *all, *follow}); {
		case *switchOff:
			return c.switchOff(ctx)
		case *follow:
			return m.followBoth(ctx, c.follow, configsync.Mode{})
		default:
			return c.once(ctx)
		}
	})
}

func (c comparer) once(ctx context.Context) error {
	r, err := c.compare(ctx, nil)
	if err != nil {
		return err
	}
	var s *survey
	if c.all {
		if s, err = c.surveySource(ctx); err != nil {
			return err
		}
		r.Findings = s.findings()
	}
	accounts, err := c.compareAccounts(ctx)
	if err != nil {
		return err
	}
	r.Findings = append(r.Findings, accounts...)
	r.configsPart, err = c.configsResult(ctx, configsync.Mode{})
	if err == nil && len(r.items(matters)) > 0 && clock.Sleep(ctx, c.interval) { // a bridge may be about to copy them
		r.configsPart, err = c.configsResult(ctx, configsync.Mode{})
	}
	if err == nil && c.all {
		r.aiPart, err = c.aiResult(ctx, s, r.configsPart, false)
	}
	if err := cmp.Or(err, ctx.Err(), c.requireNamespaces(append(r.namespaces, r.configNamespaces()...))); err != nil {
		return err
	}
	if err := c.Print(r, r.render); err != nil || len(r.Differences)+len(r.items(matters))+len(r.Findings.blocking()) == 0 {
		return err
	}
	return cli.Exitf(cli.ExitDiffers, "the registries differ")
}

// comparison is the result of compare.
type comparison struct {
	Services    int               `json:"services"`
	Compared    int               `json:"compared"`
	Differences []plan.Difference `json:"differences"`
	// Findings are the differences in accounts and, with --all, in the rest of what an import copies.
	Findings   findings `json:"findings,omitempty"`
	namespaces []string // that have a service on either side
	configsPart
	aiPart
}

func (r comparison) summary() string {
	return fmt.Sprintf("Compared %d of %s: %s.",
		r.Compared, output.Count(r.Services, "service"), output.Count(len(r.Differences), "difference"))
}

func (r comparison) render(t *output.Text) {
	if len(r.Differences) > 0 {
		t.Row("SERVICE", "INSTANCE", "CLUSTER", "FIELD", "NACOS", "ROLLCALL")
	}
	for _, d := range r.Differences {
		t.Row(plan.ServiceName(d.ServiceKey), instanceOf(d), d.Cluster, d.Field, d.Nacos, d.Rollcall)
	}
	t.Line("%s", r.summary())
	r.renderComparison(t)
	r.Findings.render(t)
	r.renderAI(t)
}

func instanceOf(d plan.Difference) string {
	if d.IP == "" {
		return output.Cell(nil)
	}
	return address(d.InstanceKey)
}

// differenceEvent is one line of the output of compare --follow.
type differenceEvent struct {
	Time  time.Time `json:"time"`
	Event string    `json:"event"`
	plan.Difference
}

func (e differenceEvent) render(t *output.Text) {
	t.Line("%s %s %s %s %s %s: nacos %s, rollcall %s", output.Cell(e.Time), e.Event,
		plan.ServiceName(e.ServiceKey), instanceOf(e.Difference), e.Cluster, e.Field, e.Nacos, e.Rollcall)
}

// follow compares until ctx ends, and outlasts a registry that is down.
func (c comparer) follow(ctx context.Context) error {
	var standing problems
	last := comparison{Compared: -1}
	for live := true; live; live = clock.Sleep(ctx, c.interval) {
		r, err := c.compare(ctx, last.Differences)
		switch {
		case ctx.Err() != nil:
			return nil
		case api.Status(err) != 0 || nacos.IsDenied(err):
			return err
		case err != nil:
			standing.update(c.migration, problems{"compare": err})
			continue
		}
		standing.update(c.migration, nil)
		ended, begun := without(last.Differences, r.Differences), without(r.Differences, last.Differences)
		if err := cmp.Or(c.stream("resolved", ended), c.stream("differs", begun)); err != nil {
			return err
		}
		if r.summary() != last.summary() {
			c.Note("%s", r.summary())
		}
		last = r
	}
	return nil
}

func (c comparer) stream(event string, differences []plan.Difference) error {
	for _, d := range differences {
		line := differenceEvent{time.Now().UTC(), event, d}
		if err := c.Stream(line, line.render); err != nil {
			return err
		}
	}
	return nil
}

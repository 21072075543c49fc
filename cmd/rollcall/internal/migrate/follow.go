package migrate

import (
	"context"
	"errors"
	"maps"
	"net/http"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/migrate/bridge"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/migrate/configsync"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/migrate/plan"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// mirrorEvent is one line of the output of --follow.
type mirrorEvent struct {
	Time   time.Time   `json:"time"`
	Action plan.Action `json:"action"`
	Target string      `json:"target"`
	apiv1.InstanceKey
	DryRun bool `json:"dryRun,omitempty"`
}

func (e mirrorEvent) render(t *output.Text) {
	when := output.Cell(e.Time)
	if e.DryRun {
		when = "Would"
	}
	t.Line("%s %s mirror in %s: %s %s %s",
		when, e.Action, e.Target, plan.ServiceName(e.ServiceKey), address(e.InstanceKey), e.Cluster)
}

// follow runs the bridge and, with --configs, copies changes of configurations.
func (m *migration) follow(ctx context.Context, f importFlags) error {
	services := func(ctx context.Context) error { return m.mirror(ctx, f) }
	mode := configsync.Mode{Copy: true, Delete: true, Back: !f.bridge.OneWay, DryRun: f.dryRun}
	if !f.dryRun {
		return m.followBoth(ctx, services, mode)
	}
	if m.configs {
		r, err := m.syncer.Round(ctx, mode, m.configProgress)
		for _, item := range r.Items {
			if item.Written && (f.skipCopy || item.State == plan.ConfigDeleted || item.State == plan.ConfigUnshared) { // the copy has shown the others
				m.Note("Would follow configuration %s (%s)", item.ConfigKey, describe(item))
			}
		}
		if err != nil {
			return err
		}
	}
	return services(ctx)
}

// mirror runs the bridge. Changes go to standard output; counts and problems go to standard
// error when they change.
func (m *migration) mirror(ctx context.Context, f importFlags) error {
	f.bridge.Source, f.bridge.Namespaces, f.bridge.Interval = m.name, m.namespaces, m.interval
	ours := bridge.Rollcall{API: m.API, Limiter: m.limiter}
	if !f.dryRun {
		ours.API = m.API.As(apiv1.BridgeAgent)
	}
	b := bridge.New(m.source, ours, f.bridge)
	if f.dryRun {
		r := b.Preview(ctx)
		return errors.Join(m.printEvents(r.Events, true), errors.Join(slices.Collect(maps.Values(r.Problems))...))
	}
	var standing problems
	shown, direct := map[string]bridge.Status{}, directEndpoints{m, map[apiv1.ServiceKey][]string{}}
	defer m.Note("Stopped. The mirrors expire within %s unless a bridge renews them.", f.bridge.TTL)
	return b.Run(ctx, func(r bridge.Report) error {
		if m.configs {
			direct.follow(ctx, r.Nacos, r.Problems)
		}
		for _, err := range r.Problems {
			if api.Status(err) == http.StatusUnauthorized { // a saved token has expired, and will stay so
				return err
			}
		}
		standing.update(m, r.Problems)
		for _, s := range r.Status {
			if shown[s.Target] != s {
				m.Note("%s -> %s: %s, %s, %d unconfirmed", s.Source, s.Target,
					output.Count(s.Originals, "original"), output.Count(s.Mirrors, "mirror"), s.Held)
			}
			shown[s.Target] = s
		}
		for _, e := range r.Events {
			if e.Action == plan.Adopt {
				m.Note("%s %s in %s is kept alive by a client: it counts as an original from now on.",
					plan.ServiceName(e.ServiceKey), address(e.InstanceKey), e.Target)
			}
		}
		return m.printEvents(r.Events, false)
	})
}

func (m *migration) printEvents(events []bridge.Event, dryRun bool) error {
	for _, e := range events {
		line := mirrorEvent{time.Now().UTC(), e.Action, e.Target, e.InstanceKey, dryRun}
		if err := m.Stream(line, line.render); err != nil {
			return err
		}
	}
	return nil
}

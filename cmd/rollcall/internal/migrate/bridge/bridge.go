// Package bridge keeps the ephemeral instances of Nacos and rollcall visible to each other. Each
// round reads both registries, asks package plan for the changes and makes them. All state that
// matters is in the registries, so a bridge can be killed, restarted or run twice.
package bridge

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/migrate/plan"
	"github.com/rollcall-io/rollcall/internal/system/clock"
)

// RollcallName marks the mirrors of rollcall's instances.
const RollcallName = "rollcall"

// Registry is one side of a bridge. It must be safe for concurrent use.
type Registry interface {
	// Traits is called after the first successful Read.
	Traits() plan.Traits
	// Read lists the instances of the namespaces in scope. An empty scope means all, including
	// those in more, which the registry might not list by itself.
	Read(ctx context.Context, scope []string, more ...string) (plan.Snapshot, error)
	// Apply makes a change; applied is false without an error if someone else wrote first.
	Apply(ctx context.Context, c plan.Change) (applied bool, err error)
	Beat(ctx context.Context, mirror plan.Instance) error
}

// Options configure a bridge.
type Options struct {
	// Policy holds for both directions; its Source is the name of the Nacos side.
	plan.Policy
	// Namespaces limits the bridge; empty means all.
	Namespaces []string
	// Interval is the pause between two rounds.
	Interval time.Duration
	// OneWay leaves Nacos unchanged.
	OneWay bool
}

// Event is a change of a mirror in the registry named Target.
type Event struct {
	Target string
	plan.Change
}

// Status counts the instances of one direction at the start of a round; see plan.Plan.
type Status struct {
	Source, Target           string
	Originals, Mirrors, Held int
}

// Report tells what a round did.
type Report struct {
	Events []Event
	// Status has no entry for a direction whose target could not be read.
	Status []Status
	// Problems are the failures that stand, by subject.
	Problems map[string]error
	// Nacos is what the round has read there.
	Nacos plan.Snapshot
}

// Bridge connects two registries. It is not safe for concurrent use.
type Bridge struct {
	opts            Options
	nacos, rollcall Registry
	directions      []*direction
	namespaces      map[string]bool // those in which rollcall last had instances
}

// New returns a bridge that has not read anything yet.
func New(nacos, rollcall Registry, opts Options) *Bridge {
	b := &Bridge{opts: opts, nacos: nacos, rollcall: rollcall}
	b.directions = []*direction{newDirection(opts.Policy, RollcallName, rollcall)}
	if back := opts.Policy; !opts.OneWay {
		back.Source = RollcallName
		b.directions = append(b.directions, newDirection(back, opts.Source, nacos))
	}
	return b
}

// Run repeats rounds until ctx ends, which is a success, or until report fails. It outlasts
// every failure of the registries, and leaves the mirrors in place for the next bridge.
func (b *Bridge) Run(ctx context.Context, report func(Report) error) error {
	ctx, cancel := context.WithCancel(ctx)
	var keepers sync.WaitGroup
	defer keepers.Wait()
	defer cancel()
	for _, d := range b.directions {
		keepers.Go(func() { d.keeper.run(ctx) })
	}
	for {
		r := b.round(ctx, false)
		if ctx.Err() != nil {
			return nil
		}
		if err := report(r); err != nil || !clock.Sleep(ctx, b.opts.Interval) {
			return err
		}
	}
}

// Preview reports what the first round would do, and writes nothing.
func (b *Bridge) Preview(ctx context.Context) Report { return b.round(ctx, true) }

func (b *Bridge) round(ctx context.Context, dry bool) Report {
	r := Report{Problems: map[string]error{}}
	ours := b.read(ctx, RollcallName, b.rollcall, &r)
	if !ours.Down {
		b.namespaces = map[string]bool{}
		for _, in := range ours.Instances {
			b.namespaces[in.Namespace] = true
		}
	}
	r.Nacos = b.read(ctx, b.opts.Source, b.nacos, &r)
	source, target := r.Nacos, ours
	for _, d := range b.directions {
		if p, known := d.plan(source, target); known {
			r.Status = append(r.Status, Status{d.policy.Source, d.name, p.Originals, p.Mirrors, p.Held})
			if !dry {
				p.Changes = d.apply(ctx, p.Changes)
			}
			for _, c := range p.Changes {
				r.Events = append(r.Events, Event{d.name, c})
			}
			d.addProblems(r.Problems)
		}
		source, target = target, source
	}
	return r
}

func (b *Bridge) read(ctx context.Context, name string, from Registry, r *Report) plan.Snapshot {
	s, err := from.Read(ctx, b.opts.Namespaces, slices.Collect(maps.Keys(b.namespaces))...)
	if err != nil {
		r.Problems["read "+name] = err
		return plan.Snapshot{Down: true}
	}
	for service, err := range s.Unread {
		r.Problems[fmt.Sprintf("read %s in %s", plan.ServiceName(service), name)] = err
	}
	return s
}

// Package planner says what an ordered list of changes would do to the lists that consumers get. It makes the changes
// in a copy of the services that they concern, by the rules of Apply, and judges the result of every step. It is pure,
// and Apply does not use it. docs/drains.md describes the verdicts for users.
package planner

import (
	"errors"
	"maps"
	"slices"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/traffic/fallback"
	"github.com/rollcall-io/rollcall/internal/traffic/standing"
)

// MaxWork bounds a plan. A unit is about one look at an instance, which a standing drain takes for each that it covers.
const MaxWork = 10_000_000

// ErrTooLarge is the error of a plan that needs more than MaxWork.
var ErrTooLarge = errors.New("the plan is too large, because its steps would look at over 10 million instances")

// What a forecast keeps, in bytes. A service's part includes its first turn.
const (
	serviceBytes = 800
	turnBytes    = 256
	clusterBytes = 16
	// reserveStep is how much it grows between two calls of Reserve.
	reserveStep = 64 << 10
)

// Catalog reads services. What does not exist is nil, and the caller may modify a list.
type Catalog interface {
	fallback.Finder
	fallback.Lister
}

// State is what a plan starts from. It may change meanwhile, since a plan reads each service once.
type State struct {
	Catalog
	// Override is the one stored for a key, or nil.
	Override  func(registry.InstanceKey) *registry.Override
	Drains    standing.Rules
	Fallbacks fallback.Rules
	// Reserve, unless nil, is told as the forecast grows by some bytes. Its error ends the plan.
	Reserve func(bytes int) error
}

// Forecast is the result of a plan. It is not safe for concurrent use.
type Forecast struct {
	before, after *world
	courses       map[registry.ServiceKey]*course
	// unreserved is the growth in bytes that Reserve has not been told.
	unreserved int
}

// Unchanged is the forecast of no change.
func Unchanged(state State) *Forecast {
	read := newSnapshot(state)
	return &Forecast{before: newWorld(read), after: newWorld(read), courses: map[registry.ServiceKey]*course{}}
}

// Run makes the changes in order. It also judges the services in also, whether a change affects them or not.
// The error is ErrTooLarge, that of Reserve, or an ErrInvalid for a rule beyond its limits.
func Run(state State, changes []Change, also ...registry.ServiceKey) (*Forecast, error) {
	f := Unchanged(state)
	for _, k := range also {
		f.courseOf(k)
	}
	for step, change := range changes {
		repair := repairs(change, f.after)
		affected, err := change.apply(f.after)
		if err != nil {
			return nil, err
		}
		for _, k := range affected {
			f.judge(step, repair, k)
			if err := f.account(reserveStep); err != nil {
				return nil, err
			}
		}
		if err := f.account(reserveStep); err != nil {
			return nil, err
		}
	}
	if err := f.account(0); err != nil {
		return nil, err
	}
	return f, nil
}

func (f *Forecast) judge(step int, repair bool, k registry.ServiceKey) {
	c := f.courseOf(k)
	turns := len(c.turns)
	c.add(moment{step, repair, f.after.outlook(k)})
	if turns > 0 && len(c.turns) > turns {
		f.unreserved += turnBytes + clusterBytes*len(c.after.clusters)
	}
}

// account checks the work so far, and reserves the growth if that is over some bytes.
func (f *Forecast) account(over int) error {
	reserve := f.after.state.Reserve
	switch {
	case f.after.work > MaxWork:
		return ErrTooLarge
	case reserve == nil || f.unreserved <= over:
		return nil
	}
	bytes := f.unreserved
	f.unreserved = 0
	return reserve(bytes)
}

func (f *Forecast) courseOf(k registry.ServiceKey) *course {
	if f.courses[k] == nil {
		f.courses[k] = newCourse(f.before.outlook(k))
		f.unreserved += serviceBytes
	}
	return f.courses[k]
}

// Services are those that were judged, sorted: the selected ones, and all that may borrow from them or by a changed fallback.
func (f *Forecast) Services() []registry.ServiceKey {
	return slices.SortedFunc(maps.Keys(f.courses), registry.ServiceKey.Compare)
}

// Selects reports whether a change names a service, or one of its own instances. The change need not have an effect.
func (f *Forecast) Selects(k registry.ServiceKey) bool {
	d := f.after.drafts[k]
	return d != nil && d.selected
}

// Before is a service as the plan has read it, or nil.
func (f *Forecast) Before(k registry.ServiceKey) *registry.Service { return f.before.service(k) }

// After is a service with its own instances after the last step, or nil. It takes linear time.
func (f *Forecast) After(k registry.ServiceKey) *registry.Service { return f.after.draft(k).assemble() }

// Source is the service that k borrows from after the last step, or the zero key.
func (f *Forecast) Source(k registry.ServiceKey) registry.ServiceKey {
	return f.after.fallbacks.Choose(k, f.after)
}

// Rules are the fallbacks after the last step.
func (f *Forecast) Rules() fallback.Rules { return f.after.fallbacks }

package bridge

import (
	"context"
	"fmt"
	"time"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/migrate/plan"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

const (
	// writeWindow is how long a round starts changes in one direction. The rest waits for a new reading.
	writeWindow = 5 * time.Second
	// maxBackoff bounds the wait before a change that keeps failing is tried again.
	maxBackoff = 30 * time.Second
	// stickyBeat is the time between beats where mirrors cannot carry their own timeouts.
	stickyBeat = 5 * time.Second
	// maxBeat keeps mirrors with a long TTL alive on Nacos 2, which drops any client that is silent for 3 min.
	maxBeat = time.Minute
)

// failure is the last attempt at a change.
type failure struct {
	err     error
	at      time.Time
	backoff time.Duration
}

// direction maintains the mirrors in one registry.
type direction struct {
	policy   plan.Policy
	name     string // of the target
	target   Registry
	planner  *plan.Planner // nil until the target has been read
	keeper   *keeper
	failures map[apiv1.InstanceKey]failure
	failing  map[apiv1.InstanceKey]string // see plan.Plan
}

func newDirection(policy plan.Policy, name string, target Registry) *direction {
	return &direction{policy: policy, name: name, target: target, keeper: &keeper{target: target}}
}

// plan plans a round and tells the keeper which mirrors to renew. known is false if the target is down.
func (d *direction) plan(source, target plan.Snapshot) (p plan.Plan, known bool) {
	if d.planner == nil {
		if target.Down {
			return p, false
		}
		d.planner = plan.New(d.policy, d.target.Traits())
	}
	period := min(d.policy.TTL/3, maxBeat)
	if d.target.Traits().StickyMetadata {
		period = stickyBeat
	}
	p = d.planner.Plan(time.Now(), source, target)
	d.keeper.set(p.Renew, period)
	d.failing = p.Failing
	return p, !target.Down
}

// apply returns the changes that it made. Failed changes back off, so they cannot crowd out the others.
func (d *direction) apply(ctx context.Context, changes []plan.Change) (made []plan.Change) {
	start := time.Now()
	applied, failures := make([]bool, len(changes)), make([]failure, len(changes))
	_ = api.Each(ctx, changes, func(ctx context.Context, i int, c plan.Change) error { // fails only with ctx
		f := &failures[i]
		if *f = d.failures[c.InstanceKey]; time.Since(start) > writeWindow || time.Since(f.at) < f.backoff {
			return nil
		}
		applied[i], f.err = d.target.Apply(ctx, c)
		f.at, f.backoff = time.Now(), min(2*f.backoff+time.Second, maxBackoff)
		if applied[i] && c.Action == plan.Create && c.Healthy {
			d.keeper.add(c.Instance)
		}
		return nil
	})
	d.failures = map[apiv1.InstanceKey]failure{}
	for i, c := range changes {
		if applied[i] {
			made = append(made, c)
			d.planner.Wrote(failures[i].at, c)
		} else if failures[i].err != nil {
			d.failures[c.InstanceKey] = failures[i]
		}
	}
	return made
}

// addProblems adds one failure for each service, each mirror that does not show as written, and the
// failure of the last beats.
func (d *direction) addProblems(problems map[string]error) {
	for key, f := range d.failures {
		subject := fmt.Sprintf("mirror %s in %s", plan.ServiceName(key.ServiceKey), d.name)
		problems[subject] = fmt.Errorf("%s port %d: %w", key.IP, key.Port, f.err)
	}
	for key, deviation := range d.failing {
		subject := fmt.Sprintf("mirror %s %s port %d in %s", plan.ServiceName(key.ServiceKey), key.IP, key.Port, d.name)
		problems[subject] = fmt.Errorf("it %s; look for an operator's override there", deviation)
	}
	if err := d.keeper.problem(); err != nil {
		problems["renew mirrors in "+d.name] = err
	}
}

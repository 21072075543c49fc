package reach

import (
	"context"
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/internal/observe/consumers"
	"github.com/rollcall-io/rollcall/internal/protocol/gather"
	"github.com/rollcall-io/rollcall/internal/protocol/sdk"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// lastRun is what a clean stop keeps of the absences. Each doubt gets its whole time again, since the stop may have kept
// those consumers from coming back.
type lastRun struct {
	// Stopped is when the node began to send its clients away.
	Stopped time.Time
	// Heard and Restarted are other members, as in absent.
	Heard, Restarted []string
	Incarnations     map[string]string
	// Crashed has when members lost their consumers. These times do not start anew.
	Crashed map[string]time.Time `json:",omitempty"`
}

// announceTimeout bounds the delay of a stop by a silent member.
const announceTimeout = 500 * time.Millisecond

// AnnounceStop has the other members remember their disconnected clients anew, if one of them may have come here and has
// yet to subscribe again. This node cannot save what such a client holds, and is about to send it away once more.
func (r *Reach) AnnounceStop(ctx context.Context) {
	if r.opts.Port == nil {
		return
	}
	inTransit := false
	r.opts.Port.Naming(time.Now().Add(-r.opts.ComeBack).UnixNano(), func(opened consumers.Sign) {
		if sdk.Of(opened.Agent).SlowRedo {
			inTransit = true
		}
	})
	if inTransit {
		nobody := consumers.Query{Services: []registry.ServiceKey{{}}}
		gather.Others[response](ctx, r.opts.Node.QueryPeers, Topic, question{Query: nobody, Stopping: true}, announceTimeout)
	}
}

// Save writes what this node knows of consumers, for its next start. Its client ports must have closed, which began at
// stopped. It fails if the node may have consumers that it does not know.
func (r *Reach) Save(out *json.Encoder, stopped time.Time) error {
	r.absences.look()
	run, err := r.absences.end(stopped)
	if err != nil {
		return err
	}
	if err := out.Encode(run); err != nil {
		return err
	}
	return r.opts.Memory.Save(out)
}

// Load reads what the last run has saved, before the node starts. Unless it fails, the restart raises no doubt once the node is ready.
func (r *Reach) Load(in *json.Decoder) error {
	var run lastRun
	if err := in.Decode(&run); err != nil {
		return err
	}
	if err := r.opts.Memory.Load(in); err != nil {
		return err
	}
	r.absences.begin(&run)
	return nil
}

func (a *absences) end(stopped time.Time) (lastRun, error) {
	self := a.opts.Node.ID()
	if a.resuming() { // it was never ready, so the downtime goes on
		stopped = a.earlier.Stopped
		a.opts.Memory.Resume(stopped)
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	_, doubted := a.restarted[self]
	if a.opts.Restarted && a.earlier == nil && (doubted || !a.served) {
		return lastRun{}, errors.New("unknown consumers of an earlier run may still come back")
	}
	if !a.served {
		a.renewDoubts(time.Now())
	}
	others := maps.Clone(a.restarted)
	delete(others, self)
	return lastRun{
		Stopped:      stopped,
		Heard:        slices.Sorted(maps.Keys(a.heard)),
		Restarted:    slices.Sorted(maps.Keys(others)),
		Incarnations: maps.Clone(a.incarnations),
		Crashed:      maps.Clone(a.crashed),
	}, nil
}

func (a *absences) begin(run *lastRun) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.earlier = run
	maps.Copy(a.incarnations, run.Incarnations)
	maps.Copy(a.crashed, run.Crashed)
}

// resuming reports whether the consumers of the last run are loaded, and their time has yet to begin.
func (a *absences) resuming() bool { return a.earlier != nil && !a.resumed.Load() }

// resumeIfReady goes by readiness, before which a load balancer lets no client come back.
func (a *absences) resumeIfReady() {
	if a.resuming() && a.opts.Node.Ready() == nil {
		a.opts.Memory.Resume(a.earlier.Stopped)
		a.resumed.Store(true)
	}
}

// renewDoubts raises those of the last run again. It needs mu.
func (a *absences) renewDoubts(now time.Time) {
	if a.earlier == nil {
		return
	}
	for _, id := range a.earlier.Heard {
		a.heard[id] = now
	}
	for _, id := range a.earlier.Restarted {
		a.restarted[id] = now
	}
}

package health

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/rollcall-io/rollcall/health/forward"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/registry/liveness"
	"github.com/rollcall-io/rollcall/internal/system/clock"
)

const (
	// pendingPoll is how often a beat asks for the outcome of an eviction in flight.
	pendingPoll = 20 * time.Millisecond
	// For backlogWindow after a pause of this node, the beat of an unknown instance waits backlogTime
	// for its registration.
	backlogWindow = 2 * time.Second
	backlogTime   = 500 * time.Millisecond
)

// Beat takes a client's beat on any node and returns what the leader says to it. It
// blocks for one exchange with the leader, at most a second or so, except for the routine
// beat of a healthy instance, which a follower answers at once. A full beat of an
// unknown instance registers it through the log. The beat of an unknown instance also waits
// for a leadership check, and right after a pause for half a second and a second exchange.
//
// Errors: ErrNoLeader when none was heard for too long, ErrOverloaded, ErrShuttingDown,
// ErrNotReady before Run, ctx's, and those of a registration.
func (m *Monitor) Beat(ctx context.Context, b liveness.Beat) (liveness.BeatReply, error) {
	in := m.state.Instance(b.Key)
	if in != nil && !beats(in) {
		m.renewWaiting(ctx, b.Key)
		m.metrics.beatKnown.Inc()
		return m.reply(in, b.Full), nil // it needs no beats; it may send them
	}
	verdict, err := m.ask(ctx, b.Key, in)
	if verdict == liveness.BeatUnknown && b.Full == nil && m.awaitBacklog(ctx) {
		in = m.state.Instance(b.Key)
		verdict, err = m.ask(ctx, b.Key, in)
	}
	if err != nil {
		m.metrics.beatRefused.Inc()
		return liveness.BeatReply{}, err
	}
	if verdict == liveness.BeatPending || verdict == liveness.BeatStale {
		// The second is over without an outcome: what the state says now counts.
		verdict = liveness.BeatUnknown
		if in = m.state.Instance(b.Key); in != nil {
			verdict = liveness.BeatRenewed
		}
	}
	if verdict == liveness.BeatUnknown {
		return m.unknown(ctx, b)
	}
	m.metrics.beatKnown.Inc()
	if in == nil && verdict != liveness.BeatTombstoned {
		in = m.caughtUp(ctx, b)
	}
	return m.reply(in, b.Full), nil
}

// awaitBacklog waits if this node has just been paused, and reports whether it did. The requests of that
// time are all handled at once, so a beat can overtake its own registration. Told that the instance is
// unknown, the client would register a second time, possibly after its application has deregistered.
func (m *Monitor) awaitBacklog(ctx context.Context) bool {
	return m.opts.Pauses != nil && time.Since(m.opts.Pauses.Resumed()) < backlogWindow && clock.Sleep(ctx, backlogTime)
}

// beats tells whether an instance lives by its beats: it is ephemeral and no session owns it.
func beats(in *registry.Instance) bool { return in.Ephemeral && in.Session == "" }

// caughtUp is the instance that the leader knows and this node, behind it, did not. A
// light beat waits for it: the answer must name the instance's own interval, or a client
// with a short one waits too long for its next beat. A full beat names it itself.
func (m *Monitor) caughtUp(ctx context.Context, b liveness.Beat) *registry.Instance {
	deadline := m.opts.Now() + forward.VerdictTimeout
	in := m.state.Instance(b.Key)
	for in == nil && b.Full == nil && m.opts.Now() < deadline && clock.Sleep(ctx, pendingPoll) {
		in = m.state.Instance(b.Key)
	}
	return in
}

// ask gets the leader's verdict on a beat. A stale lease is asked for again by key, a
// pending one until its eviction is decided, for a second in all.
func (m *Monitor) ask(ctx context.Context, key registry.InstanceKey, in *registry.Instance) (liveness.Verdict, error) {
	b := forward.Beat{Key: key}
	if in != nil {
		b.Known, b.Timeout = in.LeaseRef(), time.Duration(in.Timeouts.Beat)*time.Millisecond
		b.Deferrable = m.term.Load() == nil && in.Healthy && forward.Tolerates(in.Timeouts, m.reply(in, nil).Interval)
	}
	verdict, err := m.askOnce(ctx, b)
	if err != nil || decided(verdict) {
		return verdict, err
	}
	deadline := m.opts.Now() + forward.VerdictTimeout
	for {
		if b.ByKey || verdict == liveness.BeatPending {
			if !clock.Sleep(ctx, pendingPoll) {
				return 0, fmt.Errorf("heartbeat of %s: %w", key, registry.ErrTimeout)
			}
		}
		b = forward.Beat{Key: key, ByKey: true}
		if in = m.state.Instance(key); in != nil {
			b.Known, b.Timeout = in.LeaseRef(), time.Duration(in.Timeouts.Beat)*time.Millisecond
		}
		verdict, err = m.askOnce(ctx, b)
		if err != nil || decided(verdict) || m.opts.Now() >= deadline {
			return verdict, err
		}
	}
}

func decided(v liveness.Verdict) bool { return v != liveness.BeatStale && v != liveness.BeatPending }

func (m *Monitor) askOnce(ctx context.Context, b forward.Beat) (liveness.Verdict, error) {
	var verdict liveness.Verdict
	var err error
	if t := m.term.Load(); t == nil {
		verdict, err = m.collector.Submit(ctx, b)
	} else {
		ref := b.Known
		if b.ByKey {
			ref = registry.LeaseRef{}
		}
		if verdict = t.verdict(ref, b.Key, t.table.Now()); absent(verdict) {
			if !t.confirmed(ctx) {
				return 0, registry.ErrNoLeader
			}
			verdict = t.verdict(ref, b.Key, t.table.Now())
		}
		if t.hangs.Load() { // a successor would never hear of this beat, so the client must try another node
			return 0, registry.ErrNoLeader
		}
	}
	if t := m.term.Load(); t != nil && verdict == liveness.BeatRenewed {
		t.acks.Wait(ctx, b.Known.Number)
	}
	return verdict, err
}

// unknown answers the beat of an instance that the leader does not know.
func (m *Monitor) unknown(ctx context.Context, b liveness.Beat) (liveness.BeatReply, error) {
	if b.Full == nil {
		m.metrics.beatUnknown.Inc()
		return liveness.BeatReply{Interval: m.state.Switches().ClientBeatInterval}, nil
	}
	_, err := m.cluster.Propose(ctx, command.Register{Service: b.Key.Service, Spec: *b.Full, FromBeat: true})
	// Deregistered a moment ago, or registered as the other kind meanwhile: answered as
	// known, without effect, so that the client does not register again.
	if err != nil && !errors.Is(err, registry.ErrTombstoned) && !errors.Is(err, registry.ErrKindMismatch) {
		m.metrics.beatRefused.Inc()
		return liveness.BeatReply{}, fmt.Errorf("register %s by its heartbeat: %w", b.Key, err)
	}
	m.metrics.beatRegistered.Inc()
	return m.reply(m.state.Instance(b.Key), b.Full), nil
}

// reply is the answer to a beat that was taken; in is nil when the instance is not, or
// not yet, in this node's state. Then a full beat's own metadata names the interval.
func (m *Monitor) reply(in *registry.Instance, full *registry.Spec) liveness.BeatReply {
	sw := m.state.Switches()
	interval := sw.ClientBeatInterval
	if in != nil {
		if own, set := ownInterval(in.Timeouts, in.Metadata); set {
			interval = own
		}
	} else if full != nil {
		if t, _, err := registry.ParseTimeouts(full.Metadata); err == nil {
			if own, set := ownInterval(t, full.Metadata); set {
				interval = own
			}
		}
	}
	return liveness.BeatReply{Known: true, Interval: interval, LightEnabled: sw.LightBeatEnabled}
}

// ownInterval is the beat interval that metadata sets, t being what was parsed from it.
// The parsed value tells it unless it equals the default: then the default may be there
// for want of a number, and the cluster's switch counts.
func ownInterval(t registry.Timeouts, m registry.Metadata) (uint32, bool) {
	if t.Interval != registry.DefaultBeatInterval {
		return t.Interval, true
	}
	text, found := m.Get(registry.KeyBeatInterval)
	if !found {
		return 0, false
	}
	_, err := strconv.ParseUint(text, 10, 64)
	return t.Interval, err == nil && text != "0"
}

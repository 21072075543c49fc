package session

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/registry/liveness"
)

// within wants a time from DefaultTTL on, and at most by more later.
func within(t *testing.T, what string, took, more time.Duration) {
	t.Helper()
	if took <= DefaultTTL-time.Second || took > DefaultTTL+more {
		t.Errorf("%s closed after %s, want %s (counted from the last renewal) and at most %s more", what, took, DefaultTTL, more)
	}
}

func TestSessions_OfADeadNodeAreClosedAfterTheTTL(t *testing.T) {
	inWorld(t, func(w *world, n1, n2, n3 *node) {
		w.publish(n2, 1200)
		w.publish(n3, 10)
		time.Sleep(time.Minute)
		w.die(n2)
		within(t, "sessions of the dead", w.goneAfter(n2, time.Minute), time.Second)
		if got := w.left(n3); got != 10 {
			t.Errorf("%d of 10 sessions of a living node left", got)
		}
		closes := w.commands()
		if len(closes) != 3 {
			t.Errorf("%d commands for 1200 sessions, want 3", len(closes))
		}
		for _, l := range closes {
			if c, ok := l.command.(command.SessionClose); !ok || c.Term != 1 || !c.Lost || len(c.Items) > registry.MaxSessionClose {
				t.Errorf("proposed %T of %d", l.command, len(c.Items))
			}
		}
		if got := n1.metric("rollcall_session_closes_total", "node_lost"); got != 1200 {
			t.Errorf("%v closes counted", got)
		}
	})
}

func TestSessions_OfLivingNodesStayWhateverLeads(t *testing.T) {
	inWorld(t, func(w *world, n1, n2, n3 *node) {
		for _, n := range []*node{n1, n2, n3} {
			w.publish(n, 5)
		}
		for i := range 100 { // terms of 1 to 7 s, up to 3 s without a leader
			time.Sleep(time.Duration(i%7+1) * time.Second)
			w.depose()
			time.Sleep(time.Duration(i%4) * time.Second)
			w.elect(fmt.Sprintf("n%d", (i+1)%3+1))
		}
		if got := w.commands(); len(got) != 0 {
			t.Errorf("%d commands, first %#v", len(got), got[0].command)
		}
	})
}

func TestSessions_OfADeadNodeAreClosedWhileLeadersChange(t *testing.T) {
	for _, first := range []time.Duration{time.Second, 2 * time.Second, 4 * time.Second, 5 * time.Second} {
		inWorld(t, func(w *world, _, n2, n3 *node) {
			dead := w.start("n4", 1)
			w.publish(dead, 700)
			w.publish(n2, 5)
			time.Sleep(20*time.Second + first)
			w.die(dead)
			done := make(chan struct{})
			go func() {
				defer close(done)
				for i := 0; w.left(dead) > 0 && i < 20; i++ {
					time.Sleep(first)
					first = 4400 * time.Millisecond
					w.depose()
					time.Sleep(600 * time.Millisecond)
					w.elect(fmt.Sprintf("n%d", i%3+1))
				}
			}()
			within(t, "sessions of the dead", w.goneAfter(dead, 2*time.Minute), 12*time.Second)
			<-done
			if got := w.left(n2); got != 5 {
				t.Errorf("%d of 5 sessions of a living node left", got)
			}
		})
	}
}

func TestTakeOver_StartsFreshWhatNobodyKnowsToBeSilent(t *testing.T) {
	inWorld(t, func(w *world, _, n2, n3 *node) {
		w.publish(n2, 1)
		time.Sleep(10 * time.Second)
		w.die(n2)
		time.Sleep(5 * time.Second)
		w.depose()
		time.Sleep(20 * time.Second) // longer than a list is good for
		w.elect("n3")
		within(t, "sessions without a known age", w.goneAfter(n2, time.Minute), time.Second)
	})
}

func TestPause_OfTheLeaderMakesNobodyOlder(t *testing.T) {
	inWorld(t, func(w *world, n1, n2, n3 *node) {
		w.publish(n2, 3)
		w.publish(n3, 3)
		time.Sleep(10300 * time.Millisecond)
		w.die(n3)
		for range 3 {
			time.Sleep(5 * time.Second)
			n1.pause(7 * time.Second) // a longer one is an outage
		}
		if got := w.left(n2) + w.left(n3); got != 6 {
			t.Fatalf("%d of 6 sessions left after pauses", got)
		}
		took := w.goneAfter(n3, time.Minute)
		if took += 15 * time.Second; took < DefaultTTL-time.Second || took > DefaultTTL+4*time.Second {
			t.Errorf("the dead are gone after %s", took)
		}
		if got := w.left(n2); got != 3 {
			t.Errorf("%d of 3 sessions of a living node left", got)
		}
	})
}

func TestPause_WhileLeadershipIsProvenMakesNobodyOlder(t *testing.T) {
	inWorld(t, func(w *world, n1, n2, n3 *node) {
		w.publish(n2, 1)
		w.publish(n3, 1)
		time.Sleep(10 * time.Second)
		w.die(n2)
		paused := false
		w.with(func() {
			w.verifying = func() {
				if !paused {
					paused = true
					n1.pause(time.Minute)
				}
			}
		})
		w.goneAfter(n2, time.Minute)
		time.Sleep(2 * time.Second)
		if got := w.left(n3); got != 1 || !paused {
			t.Errorf("%d sessions of a living node left, paused %v", got, paused)
		}
	})
}

func TestRenewal_DuringTheProofOfLeadershipCounts(t *testing.T) {
	inWorld(t, func(w *world, n1, n2, _ *node) {
		w.publish(n2, 1)
		w.with(func() {
			n2.cut, n2.blind = true, true
			w.verifying = func() {
				if _, err := n1.manager.HandleRenewal(liveness.SessionRenewal{Node: "n2", Epoch: 1}); err != nil {
					t.Error(err)
				}
			}
		})
		time.Sleep(2 * time.Minute)
		if got := w.commands(); len(got) != 0 {
			t.Errorf("%d commands, want none", len(got))
		}
	})
}

func TestExceptions_AreClosedWhenListedForTheTTL(t *testing.T) {
	inWorld(t, func(w *world, n1, n2, n3 *node) {
		ids := w.publish(n2, 3)
		others := w.publish(n3, 1)
		time.Sleep(5 * time.Second)
		w.with(func() { n2.exceptions = []string{ids[0], ids[1], others[0], "never-heard-of"} })
		time.Sleep(20 * time.Second)
		w.with(func() { n2.exceptions = []string{ids[0], others[0], "never-heard-of"} }) // ids[1] lives after all
		time.Sleep(9 * time.Second)
		if got := w.left(n2); got != 3 {
			t.Fatalf("%d of 3 left before the TTL was over", got)
		}
		time.Sleep(3 * time.Second)
		if _, there := w.Session(ids[0]); there || w.left(n2) != 2 || w.left(n3) != 1 {
			t.Errorf("left: excepted %v, own %d, another node's %d", there, w.left(n2), w.left(n3))
		}
		if c, ok := w.commands()[0].command.(command.SessionClose); !ok || c.Lost || c.Term != 1 || len(c.Items) != 1 {
			t.Errorf("proposed %#v", c)
		}
		if got := n1.metric("rollcall_session_closes_total", "excepted"); got != 1 {
			t.Errorf("%v closes counted", got)
		}
	})
}

func TestFence_UpWhenOthersHaveALeaderDownWhenRenewed(t *testing.T) {
	inWorld(t, func(w *world, _, n2, _ *node) {
		w.publish(n2, 3)
		time.Sleep(5 * time.Second)
		w.with(func() { n2.cut = true })
		cut := time.Now()
		time.Sleep(7 * time.Second)
		if got := n2.fenceTimes(); len(got) != 0 {
			t.Fatalf("fenced after %s", got[0].Sub(cut))
		}
		time.Sleep(4 * time.Second)
		got := n2.fenceTimes()
		if len(got) != 1 || got[0].Sub(cut) > 10*time.Second || !n2.manager.Status().Fenced || n2.metric("rollcall_session_fenced", "") != 1 {
			t.Fatalf("11 s without a renewal: fenced at %v, status %+v", got, n2.manager.Status())
		}
		w.with(func() { n2.cut = false })
		time.Sleep(2 * time.Second)
		if got = n2.fenceTimes(); len(got) != 2 || n2.manager.Status().Fenced {
			t.Errorf("renewed again: %d changes, status %+v", len(got), n2.manager.Status())
		}
		if len(w.commands()) != 0 {
			t.Error("something was closed")
		}
	})
}

func TestFence_StaysDownWhereNobodyKnowsALeader(t *testing.T) {
	inWorld(t, func(w *world, _, n2, n3 *node) {
		w.publish(n2, 3)
		w.publish(n3, 3)
		time.Sleep(5 * time.Second)
		w.depose()
		time.Sleep(time.Minute)
		if a, b := n2.fenceTimes(), n3.fenceTimes(); len(a)+len(b) != 0 {
			t.Errorf("fenced without a leader: %v, %v", a, b)
		}
		w.elect("n3")
		time.Sleep(29 * time.Second)
		if w.left(n2) != 3 || w.left(n3) != 3 {
			t.Error("sessions of living nodes were closed after a minute without a leader")
		}
	})
}

// Nacos' Python clients publish again up to half a minute after their connection broke:
// their instances vanished for that long whenever a node was restarted.
func TestEpochs_OfEarlierStartsStayForTheTTL(t *testing.T) {
	inWorld(t, func(w *world, _, n2, _ *node) {
		w.publish(n2, 4)
		time.Sleep(5 * time.Second)
		w.die(n2)
		w.start("n2", 2)
		time.Sleep(DefaultTTL - 2*time.Second)
		if got := w.left(n2); got != 4 {
			t.Errorf("%d sessions of the earlier start before the TTL was over, want 4", got)
		}
		time.Sleep(4 * time.Second)
		if got := w.left(n2); got != 0 {
			t.Errorf("%d sessions of the earlier start after the TTL", got)
		}
	})
}

func TestEpochs_OfEarlierStartsAreClosedByTheNodeItself(t *testing.T) {
	inWorld(t, func(w *world, _, n2, n3 *node) {
		w.publish(n2, 4)
		w.publish(n3, 4)
		time.Sleep(5 * time.Second)
		w.die(n2)
		again := w.start("n2", 2, func(o *Options) {
			began := time.Now()
			o.Ready = func() bool { return time.Since(began) > 3*time.Second }
			o.TTL = MinTTL // shorter than the leader's
		})
		w.publish(again, 2)
		w.with(func() { w.proposeErr = registry.ErrNoLeader })
		time.Sleep(12 * time.Second)
		if got := w.left(n2); got != 4 {
			t.Fatalf("%d sessions of the earlier start, 9 s after the node was ready: a renewal of the later one closes none", got)
		}
		time.Sleep(3 * time.Second)
		w.with(func() { w.proposeErr = nil })
		time.Sleep(2 * time.Second)
		if w.left(n2) != 0 || w.left(again) != 2 || w.left(n3) != 4 {
			t.Errorf("left: earlier start %d, this one %d, other node %d, want 0, 2, 4", w.left(n2), w.left(again), w.left(n3))
		}
		time.Sleep(time.Minute)
		if got := w.commands(); len(got) != 1 || got[0].command != (command.SessionCloseEpochs{Node: "n2", Epoch: 2}) {
			t.Errorf("commands %v", got)
		}
	})
}

func TestEpochs_TimeInWhichTheNodeDoesNotServeDoesNotCount(t *testing.T) {
	inWorld(t, func(w *world, _, n2, _ *node) {
		w.publish(n2, 4)
		time.Sleep(5 * time.Second)
		w.die(n2)
		w.start("n2", 2, func(o *Options) {
			began := time.Now()
			o.Ready = func() bool { return time.Since(began) < 5*time.Second || time.Since(began) >= 8*time.Second }
			o.TTL = MinTTL // shorter than the leader's
		})
		time.Sleep(12 * time.Second)
		if got := w.left(n2); got != 4 {
			t.Errorf("%d sessions of the earlier start after 9 s of service, want 4", got)
		}
		time.Sleep(3 * time.Second)
		if got := w.left(n2); got != 0 {
			t.Errorf("%d sessions of the earlier start after 12 s of service", got)
		}
	})
}

func TestRenewal_WithoutSessionsNothingIsSentOrWritten(t *testing.T) {
	inWorld(t, func(w *world, n1, n2, _ *node) {
		w.with(func() { n2.cut = true })
		time.Sleep(time.Hour)
		if got := n2.metric("rollcall_session_renewals_failed_total", ""); got != 0 || len(w.commands()) != 0 || len(n2.fenceTimes()) != 0 {
			t.Errorf("%v renewals tried, %d commands, %d fences", got, len(w.commands()), len(n2.fenceTimes()))
		}
	})
}

func TestHandleRenewal_Refusals(t *testing.T) {
	inWorld(t, func(w *world, n1, n2, _ *node) {
		w.publish(n2, 1)
		time.Sleep(time.Second)
		renew := func(n *node, r liveness.SessionRenewal) error { _, err := n.manager.HandleRenewal(r); return err }
		if err := renew(n2, liveness.SessionRenewal{Node: "n2", Epoch: 1}); !errors.Is(err, registry.ErrNotLeader) {
			t.Errorf("on a follower: %v", err)
		}
		for _, r := range []liveness.SessionRenewal{{Epoch: 1}, {Node: "n2"}, {Node: "n2", Epoch: 1, Exceptions: make([]string, liveness.MaxSessionExceptions+1)}} {
			var e *registry.Error
			if err := renew(n1, r); !errors.As(err, &e) || e.Code != registry.CodeInvalid {
				t.Errorf("%s %d with %d exceptions: %v", r.Node, r.Epoch, len(r.Exceptions), err)
			}
		}
		for i := range liveness.MaxSilentNodes + 1 {
			err := renew(n1, liveness.SessionRenewal{Node: "made-up", Epoch: uint64(i + 1)})
			if i == liveness.MaxSilentNodes && !errors.Is(err, registry.ErrOverloaded) {
				t.Errorf("of so many nodes: %v", err)
			}
		}
		time.Sleep(DefaultTTL + 2*time.Second)
		if err := renew(n1, liveness.SessionRenewal{Node: "made-up", Epoch: 1}); err != nil {
			t.Errorf("nodes without sessions are not forgotten: %v", err)
		}
	})
}

func TestStatus_AndMetrics(t *testing.T) {
	inWorld(t, func(w *world, n1, n2, n3 *node) {
		w.publish(n2, 3)
		w.publish(n3, 2)
		time.Sleep(5 * time.Second)
		w.die(n3)
		time.Sleep(6 * time.Second)
		if s := n2.manager.Status(); s.Sessions != 5 || s.Own != 3 || len(s.Silent) != 0 {
			t.Errorf("a follower says %+v", s)
		}
		s := n1.manager.Status()
		if s.Sessions != 5 || s.Own != 0 || len(s.Silent) != 1 || s.Silent[0].Node != "n3" || s.Silent[0].Age < 5*time.Second {
			t.Errorf("the leader says %+v", s)
		}
		if age := n1.metric("rollcall_session_renew_age_seconds", "n3"); age < 5 || age > 8 {
			t.Errorf("n3 renewed %v s ago", age)
		}
		if age := n1.metric("rollcall_session_renew_age_seconds", "n2"); age > 2 {
			t.Errorf("n2 renewed %v s ago", age)
		}
	})
}

func TestOptions_Validate(t *testing.T) {
	_, err := New(Options{TTL: time.Second})
	for _, part := range []string{"Node and Epoch", "State, Cluster", "Logger", "TTL 1s", "scan interval 0s"} {
		if err == nil || !strings.Contains(err.Error(), part) {
			t.Errorf("error does not name %s: %v", part, err)
		}
	}
}

func TestTakeOver_ANodeThatComesBackWithinTheGraceStays(t *testing.T) {
	inWorld(t, func(w *world, _, n2, n3 *node) {
		w.publish(n2, 1)
		w.publish(n3, 1)
		time.Sleep(5 * time.Second)
		w.with(func() { n2.cut, n2.blind = true, true })
		time.Sleep(28 * time.Second)
		w.depose()
		time.Sleep(3 * time.Second) // by now it is silent for longer than the TTL
		w.elect("n3")
		time.Sleep(9 * time.Second)
		w.with(func() { n2.cut = false })
		time.Sleep(time.Minute)
		if got := w.commands(); len(got) != 0 {
			t.Errorf("%d commands, first %#v", len(got), got[0].command)
		}
	})
}

// A node that reached no peer kept its publishers, and the majority removed their instances.
func TestShed_PublishersLeaveANodeThatReachesNobody(t *testing.T) {
	inWorld(t, func(w *world, _, n2, _ *node) {
		w.publish(n2, 3)
		n2.subscribers.Store(10_000)
		time.Sleep(5 * time.Second)
		w.depose()
		began := time.Now()
		for want, second := range []time.Duration{7, 12, 28, 60, 120} { // less and less often
			time.Sleep(time.Until(began.Add(second * time.Second)))
			if got := int(n2.sheds.Load()); got != want {
				t.Errorf("shed %d times after %d s, want %d", got, second, want)
			}
		}
	})
}

// A client that started on a node long after it was cut off could not register for a minute.
func TestShed_ALatecomerSoonLeavesANodeThatReachesNobody(t *testing.T) {
	inWorld(t, func(w *world, _, n2, _ *node) {
		n2.subscribers.Store(10_000)
		w.with(func() { n2.cut, n2.blind = true, true })
		time.Sleep(12 * time.Second)
		for range 10 {
			n2.subscribers.Store(1)
			before := n2.sheds.Load()
			time.Sleep(17 * time.Second)
			if got := n2.sheds.Load() - before; got < 1 || got > 2 {
				t.Fatalf("after %d sheds, %d more in 17 s", before, got)
			}
		}
	})
}

func TestShed_TheNextRenewalStopsIt(t *testing.T) {
	for cutFor, want := range map[time.Duration]int32{3 * time.Second: 0, 11 * time.Second: 1} {
		inWorld(t, func(w *world, _, n2, _ *node) {
			n2.subscribers.Store(1)
			w.with(func() { n2.cut, n2.blind = true, true })
			time.Sleep(cutFor)
			early := n2.stops.Load()
			w.with(func() { n2.cut, n2.blind = false, false })
			time.Sleep(5 * time.Second)
			if stops := n2.stops.Load(); early != 0 || stops != want {
				t.Errorf("cut for %s: %d stops during it and %d in all, want 0 and %d", cutFor, early, stops, want)
			}
		})
	}
}

// Clients that only subscribe stayed on a node that was cut off, with its last lists.
func TestFence_ANodeWithOnlySubscribersNoticesThatItIsCutOff(t *testing.T) {
	inWorld(t, func(w *world, _, n2, _ *node) {
		n2.subscribers.Store(1)
		w.with(func() { n2.cut = true })
		time.Sleep(12 * time.Second)
		n2.subscribers.Store(0)
		time.Sleep(time.Minute)
		if sheds, fenced := n2.sheds.Load(), n2.manager.Status().Fenced; sheds != 1 || !fenced {
			t.Errorf("shed %d times, fenced %v; want once, and a fence that outlasts the clients", sheds, fenced)
		}
		w.with(func() { n2.cut = false })
		time.Sleep(2 * time.Second)
		if n2.manager.Status().Fenced {
			t.Error("still fenced after the cut")
		}
	})
}

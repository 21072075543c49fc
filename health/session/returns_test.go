package session

import (
	"testing"
	"time"
)

const python = "Nacos-Python-Client:v2"

func (w *world) comeBack(id string) { w.with(func() { w.replaced[id] = true }) }

// trickle lets the clients of some sessions come back, one after each gap. It fails if a session ends before that.
func (w *world) trickle(ids []string, gap time.Duration, between func()) {
	w.t.Helper()
	for i, id := range ids {
		time.Sleep(gap)
		if _, found := w.Session(id); !found {
			w.t.Fatalf("session %d of %d was closed while its fleet was returning", i+1, len(ids))
		}
		w.comeBack(id)
		if between != nil {
			between()
		}
	}
}

// losses are the ways in which a node's sessions go without a connection.
var losses = map[string]func(w *world, n *node, ids []string){
	"node lost":         func(w *world, n *node, _ []string) { w.die(n) },
	"connections ended": func(w *world, n *node, ids []string) { w.with(func() { n.exceptions = ids }) },
	"node restarted":    func(w *world, n *node, _ []string) { w.die(n); w.start(n.id, n.epoch+1) },
}

func TestReturns_KeepTheOthersUntilTheyStop(t *testing.T) {
	for name, lose := range losses {
		t.Run(name, func(t *testing.T) {
			inWorld(t, func(w *world, _, n2, _ *node) {
				ids := w.publish(n2, 20)
				time.Sleep(5 * time.Second)
				lose(w, n2, ids)
				w.trickle(ids[:18], 20*time.Second, nil)
				time.Sleep(time.Second)
				if left := w.left(n2); left != 2 {
					t.Errorf("%d sessions are left, want only the 2 that were not replaced", left)
				}
				within(t, "sessions of the dead, after the last return,", time.Second+w.goneAfter(n2, time.Hour), 2*time.Second)
			})
		})
	}
}

func TestReturns_EarlyOnesExtendNothing(t *testing.T) {
	inWorld(t, func(w *world, _, n2, _ *node) {
		ids := w.publish(n2, 4)
		w.with(func() { w.sessions[ids[2]].Agent = python })
		time.Sleep(5 * time.Second)
		w.die(n2)
		w.trickle(ids[:2], 6*time.Second, nil)
		w.trickle(ids[2:3], 15*time.Second, nil) // which is early for Python
		time.Sleep(4 * time.Second)
		if _, found := w.Session(ids[3]); found {
			t.Error("a dead client's session outlasts the TTL")
		}
	})
}

func TestReturns_ASlowSDKKeepsItsExtraGrace(t *testing.T) {
	inWorld(t, func(w *world, _, n2, _ *node) {
		ids := w.publish(n2, 12)
		w.with(func() { w.sessions[ids[11]].Agent = python })
		time.Sleep(5 * time.Second)
		w.die(n2)
		w.trickle(ids[:10], 20*time.Second, nil)
		time.Sleep(DefaultTTL + time.Second)
		if left := w.left(n2); left != 1 {
			t.Fatalf("%d sessions are left, want only Python's", left)
		}
		within(t, "Python's session, less its extra grace,", DefaultTTL+time.Second+w.goneAfter(n2, time.Hour)-SlowReconnectGrace, 2*time.Second)
	})
}

func TestReturns_EndAtTheLimit(t *testing.T) {
	inWorld(t, func(w *world, _, n2, _ *node) {
		ids := w.publish(n2, 100)
		time.Sleep(5 * time.Second)
		w.die(n2)
		const gap = 20 * time.Second
		w.trickle(ids[:(DefaultTTL+maxReturn)/gap], gap, nil)
		if took := w.goneAfter(n2, time.Hour); took > gap/2+time.Second {
			t.Errorf("the others stayed for %s after the last return before the limit", took)
		}
	})
}

func TestReturns_ACrashLoopCountsOnce(t *testing.T) {
	inWorld(t, func(w *world, _, n2, _ *node) {
		ids := w.publish(n2, 2)
		time.Sleep(5 * time.Second)
		w.die(n2)
		time.Sleep(16 * time.Second)
		for round := range 16 {
			w.with(func() { w.replaced[ids[0]] = round%2 == 0 })
			time.Sleep(2 * time.Second)
		}
		if left := w.left(n2); left != 0 {
			t.Errorf("%d sessions are left", left)
		}
	})
}

func TestReturns_OutlastTheLeader(t *testing.T) {
	inWorld(t, func(w *world, _, n2, _ *node) {
		ids := w.publish(n2, 11)
		time.Sleep(5 * time.Second)
		w.die(n2)
		next, epoch := []string{"n3", "n1"}, uint64(1)
		w.trickle(ids[:10], 18*time.Second, func() {
			time.Sleep(2 * time.Second)
			epoch++
			w.die(w.nodes[next[0]]) // so that the new leader has no notes of its own
			w.start(next[0], epoch)
			w.elect(next[0])
			next[0], next[1] = next[1], next[0]
		})
		if took := w.goneAfter(n2, time.Hour); took > DefaultTTL+2*time.Second {
			t.Errorf("the dead stayed for %s after the last return", took)
		}
	})
}

func TestReturning_IsKnownToEveryNode(t *testing.T) {
	inWorld(t, func(w *world, n1, n2, n3 *node) {
		expect := func(when string, want bool) {
			t.Helper()
			if leader, follower := n1.manager.Returning(), n3.manager.Returning(); leader != want || follower != want {
				t.Errorf("%s: the leader says %v and a follower %v", when, leader, follower)
			}
		}
		ids := w.publish(n2, 7)
		time.Sleep(5 * time.Second)
		w.die(n2)
		w.publish(n3, 1)
		w.trickle(ids[:2], 20*time.Second, nil)
		time.Sleep(2 * time.Second)
		expect("in the time that any SDK may take", false)
		w.trickle(ids[2:], 20*time.Second, nil)
		time.Sleep(DefaultTTL - time.Second)
		expect("after the last return", true)
		time.Sleep(3 * time.Second)
		expect("a TTL later", false)
	})
}

func TestReturns_OutlastTheNodeThatSentItsClientsAway(t *testing.T) {
	inWorld(t, func(w *world, _, n2, _ *node) {
		ids := w.publish(n2, 8)
		w.with(func() { n2.exceptions = ids })
		w.trickle(ids[:4], 20*time.Second, nil)
		w.die(n2)
		w.trickle(ids[4:], 20*time.Second, nil)
	})
}

func TestReturns_KeepAWorkerThatTakesOverASharedAddress(t *testing.T) {
	inWorld(t, func(w *world, _, n2, _ *node) {
		ids := w.publish(n2, 4)
		w.comeBack(ids[3])
		w.die(n2)
		w.trickle(ids[:1], 20*time.Second, nil)
		w.with(func() { w.replaced[ids[3]] = false })
		w.trickle(ids[1:], 20*time.Second, nil)
	})
}

func TestReturns_OutlastALeaderThatKnowsNothingOfThem(t *testing.T) {
	inWorld(t, func(w *world, _, n2, _ *node) {
		ids := w.publish(n2, 8)
		losses["node restarted"](w, n2, ids)
		w.trickle(ids[:6], 20*time.Second, nil)
		w.depose()
		time.Sleep(9 * time.Second) // which makes the notes too old
		w.elect("n3")
		w.trickle(ids[6:], 24*time.Second, func() {
			time.Sleep(2 * time.Second)
			if !w.nodes["n1"].manager.Returning() {
				t.Error("the fleet no longer counts as returning")
			}
		})
	})
}

// returning reports whether a wait is in doubt, for which the word of one node is enough.
func (w *world) returning() bool {
	for _, n := range w.nodes {
		if n.manager.Returning() {
			return true
		}
	}
	return false
}

func TestReturning_LastsThroughAnOutage(t *testing.T) {
	for name, lose := range losses {
		t.Run(name, func(t *testing.T) {
			inWorld(t, func(w *world, _, n2, _ *node) {
				ids := w.publish(n2, 8)
				lose(w, n2, ids)
				w.trickle(ids[:6], 20*time.Second, nil)
				expectFor := func(when string, span time.Duration) {
					for range span / time.Second {
						time.Sleep(time.Second)
						if !w.returning() {
							t.Fatalf("%s, no node counts the fleet as returning", when)
						}
					}
				}
				w.depose()
				expectFor("without a leader", 40*time.Second)
				w.elect("n3")
				expectFor("with the next leader", 25*time.Second)
				w.goneAfter(n2, time.Hour)
				time.Sleep(10 * time.Second)
				if w.returning() {
					t.Error("the fleet still counts as returning after its last session has ended")
				}
			})
		})
	}
}

func TestReturning_LastsThroughAPauseOfTheLeader(t *testing.T) {
	inWorld(t, func(w *world, n1, n2, _ *node) {
		ids := w.publish(n2, 8)
		losses["node restarted"](w, n2, ids)
		w.trickle(ids[:6], 20*time.Second, nil)
		time.Sleep(2 * time.Second)
		n1.pause(time.Minute)
		for second := range 10 {
			time.Sleep(time.Second)
			if !n1.manager.Returning() {
				t.Fatalf("%d s after the pause, the fleet no longer counts as returning", second+1)
			}
		}
	})
}

func TestReturning_EndsOnANodeThatIsCutOffFromTheLeader(t *testing.T) {
	inWorld(t, func(w *world, _, n2, n3 *node) {
		ids := w.publish(n2, 8)
		losses["node restarted"](w, n2, ids)
		w.trickle(ids[:6], 20*time.Second, nil)
		w.with(func() { n3.cut = true })
		time.Sleep(maxReturn)
		if !n3.manager.Returning() {
			t.Error("the doubt has ended while the fleet may still be returning")
		}
		time.Sleep(2 * DefaultTTL)
		if n3.manager.Returning() {
			t.Error("the doubt outlasts the longest return")
		}
	})
}

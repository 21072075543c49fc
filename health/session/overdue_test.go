package session

import (
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry/liveness"
)

// eachLoss runs a test for each way in which a session of n2 loses its connection, and for an SDK with and one without
// extra grace. n1 and n3 can lead.
func eachLoss(t *testing.T, test func(t *testing.T, w *world, n2 *node, extra time.Duration)) {
	for name, lose := range map[string]func(w *world, n *node, id string){
		"node lost":        func(w *world, n *node, _ string) { w.die(n) },
		"connection ended": func(w *world, n *node, id string) { w.with(func() { n.exceptions = []string{id} }) },
		"node restarted":   func(w *world, n *node, _ string) { w.restart(n.id) },
	} {
		for agent, extra := range map[string]time.Duration{"Nacos-Java-Client": 0, "Nacos-Python-Client": SlowReconnectGrace} {
			t.Run(name+"/"+agent, func(t *testing.T) {
				inWorld(t, func(w *world, _, n2, _ *node) {
					id := w.publish(n2, 1)[0]
					w.with(func() { w.sessions[id].Agent = agent })
					time.Sleep(5100 * time.Millisecond)
					lose(w, n2, id)
					test(w.t, w, n2, extra)
				})
			})
		}
	}
}

func (w *world) restart(id string) {
	n := w.nodes[id]
	w.die(n)
	w.start(id, n.epoch+1)
}

func (w *world) pauseAll(d time.Duration) {
	for _, n := range w.nodes {
		n.pause(d)
	}
}

// unready keeps all nodes from serving for a time.
func (w *world) unready(d time.Duration) {
	set := func(ready bool) {
		w.with(func() {
			for _, n := range w.nodes {
				n.ready = ready
			}
		})
	}
	set(false)
	time.Sleep(d)
	set(true)
}

func TestOverdue_TimeAddsUpOverTerms(t *testing.T) {
	for name, row := range map[string]struct {
		term, gap time.Duration
		forgets   bool
	}{
		"elections":                   {term: 5 * time.Second},
		"a restarted leader wins":     {term: 5 * time.Second, forgets: true},
		"slow elections":              {term: 5 * time.Second, gap: 6 * time.Second},
		"slow elections and restarts": {term: 5 * time.Second, gap: 6 * time.Second, forgets: true},
	} {
		t.Run(name, func(t *testing.T) {
			eachLoss(t, func(t *testing.T, w *world, n2 *node, extra time.Duration) {
				term, want := row.term, DefaultTTL+extra
				worked := w.goneAfter(n2, term)
				for w.left(n2) > 0 && worked < 2*want {
					w.depose()
					w.unready(row.gap)
					if row.forgets {
						w.restart("n1")
					}
					w.elect("n1")
					worked += w.goneAfter(n2, term)
				}
				slack := time.Second
				if row.gap > 0 { // renewals time each term only to a second
					slack = worked / term * renewEvery
				}
				if worked < want-slack || worked > want+slack+3*time.Second {
					t.Errorf("%d sessions left after %s with a leader, want none after %s", w.left(n2), worked, want)
				}
			})
		})
	}
}

func TestOverdue_TimeStartsAfreshAfterAnOutage(t *testing.T) {
	for name, outage := range map[string]func(w *world){
		"no leader":        func(w *world) { w.depose(); w.unready(9 * time.Second); w.elect("n3") },
		"the leader hangs": func(w *world) { w.unready(9 * time.Second) },
		"all are paused":   func(w *world) { w.pauseAll(time.Minute) },
		"a paused leader steps down": func(w *world) {
			w.pauseAll(time.Minute)
			time.Sleep(500 * time.Millisecond) // one scan, which is skipped
			w.elect("n3")
		},
	} {
		t.Run(name, func(t *testing.T) {
			eachLoss(t, func(t *testing.T, w *world, n2 *node, extra time.Duration) {
				for i := range 5 {
					if time.Sleep(DefaultTTL + extra - 10*time.Second); w.left(n2) != 1 {
						t.Fatalf("closed after %d outages", i)
					}
					outage(w)
				}
				if took, want := w.goneAfter(n2, time.Hour), DefaultTTL+extra; took < want-time.Second || took > want+3*time.Second {
					t.Errorf("closed %s after the last outage, want %s", took, want)
				}
			})
		})
	}
}

func TestOverdue_OlderNotesDoNotReplaceNewerOnes(t *testing.T) {
	inWorld(t, func(w *world, _, n2, n3 *node) {
		w.publish(n2, 1)
		w.with(func() { n2.cut = true })
		time.Sleep(25 * time.Second)
		w.with(func() { n2.cut, n3.cut = false, true }) // n3 goes on noting n2 as silent
		time.Sleep(3 * time.Second)
		w.die(n2)
		w.elect("n1")
		w.with(func() { n3.cut = false })
		within(t, "the session", w.goneAfter(n2, time.Minute), time.Second)
	})
}

func TestOverdue_NotesMadeAfterTheTakeOverDoNotCount(t *testing.T) {
	inWorld(t, func(w *world, n1, n2, n3 *node) {
		w.publish(n2, 1)
		time.Sleep(5100 * time.Millisecond)
		w.die(n2)
		w.with(func() { n1.cut = true })
		w.elect("n3")
		const late = 14 * time.Second
		time.Sleep(late)
		notes := liveness.SessionNotes{Term: 1, Silent: []liveness.SilentNode{{Node: "n2", Epoch: 1, Age: late}}}
		if _, err := n3.manager.HandleRenewal(liveness.SessionRenewal{Node: "n1", Epoch: 1, Notes: notes}); err != nil {
			w.t.Fatal(err)
		}
		within(t, "the session", late+w.goneAfter(n2, time.Minute), time.Second)
	})
}

func TestOverdue_AShortHangDoesNotCount(t *testing.T) {
	eachLoss(t, func(t *testing.T, w *world, n2 *node, extra time.Duration) {
		time.Sleep(10 * time.Second)
		w.unready(6 * time.Second)
		within(t, "the session", 10*time.Second+w.goneAfter(n2, time.Hour)-extra, 2*time.Second)
	})
}

func TestOverdue_AnOutageBeginsWhenClientsAreSentAway(t *testing.T) {
	inWorld(t, func(w *world, _, n2, _ *node) {
		w.start("n4", 1, func(o *Options) { o.TTL = MinTTL })
		w.publish(n2, 1)
		w.die(n2)
		time.Sleep(8 * time.Second)
		w.depose()
		w.unready(5 * time.Second)
		w.elect("n4")
		if took := w.goneAfter(n2, time.Minute); took < MinTTL {
			t.Errorf("closed %s after the outage", took)
		}
	})
}

// Its client can register at the other nodes meanwhile.
func TestOverdue_AKeptSessionAgesWhileItsNodeIsCutOff(t *testing.T) {
	inWorld(t, func(w *world, _, n2, _ *node) {
		ids := w.publish(n2, 1)
		w.with(func() { n2.exceptions = ids })
		for _, cut := range []bool{true, false} {
			time.Sleep(10 * time.Second)
			w.with(func() { n2.cut = cut })
		}
		within(t, "the session", 20*time.Second+w.goneAfter(n2, time.Minute), 2*time.Second)
	})
}

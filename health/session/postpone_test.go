package session

import (
	"sync/atomic"
	"testing"
	"time"
)

type door struct{ atomic.Bool }

func (d *door) HoldsBack() bool { return d.Load() }

// crowded starts a node that holds clients back.
func (w *world) crowded() *door {
	d := new(door)
	d.Store(true)
	w.start("n4", 1, func(o *Options) { o.Admission = d })
	return d
}

func TestPostpone_SessionsStayWhileANodeHoldsClientsBack(t *testing.T) {
	for name, lose := range map[string]func(w *world, n *node, id string){
		"node lost":        func(w *world, n *node, _ string) { w.die(n) },
		"connection ended": func(w *world, n *node, id string) { w.with(func() { n.exceptions = []string{id} }) },
		"node restarted":   func(w *world, n *node, _ string) { w.die(n); w.start(n.id, n.epoch+1) },
		"leader changed": func(w *world, n *node, _ string) {
			w.die(n)
			time.Sleep(DefaultTTL - time.Second)
			w.elect("n3")
		},
	} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, func(w *world, _, n2, _ *node) {
				id, d := w.publish(n2, 1)[0], w.crowded()
				time.Sleep(5 * time.Second)
				until := time.Now().Add(2 * DefaultTTL)
				lose(w, n2, id)
				time.Sleep(time.Until(until))
				if w.left(n2) != 1 {
					t.Fatal("the session was closed while its client may have been waiting")
				}
				d.Store(false)
				if took := w.goneAfter(n2, time.Minute); took > postponeFor+time.Second {
					t.Errorf("closed %s after the last client came in", took)
				}
			})
		})
	}
}

func TestPostpone_EndsAfterAMinute(t *testing.T) {
	inWorld(t, func(w *world, _, n2, _ *node) {
		w.publish(n2, 1)
		w.crowded()
		time.Sleep(5 * time.Second)
		w.die(n2)
		within(t, "sessions of the dead, less a minute,", w.goneAfter(n2, time.Hour)-time.Minute, time.Second)
	})
}

func TestPostpone_OutlastsRenewalsThatFail(t *testing.T) {
	for _, leader := range []string{"", "n3"} {
		inWorld(t, func(w *world, _, n2, _ *node) {
			w.publish(n2, 1)
			w.crowded()
			time.Sleep(5 * time.Second)
			w.die(n2)
			for _, next := range []string{"n3", "n1", "n3", "n1"} { // which uses up the grace of new leaders
				time.Sleep(10 * time.Second)
				w.elect(next)
			}
			time.Sleep(5 * time.Second)
			w.with(func() { w.nodes["n4"].cut = true })
			if leader != "" {
				w.elect(leader)
			}
			if time.Sleep(6 * time.Second); w.left(n2) != 1 {
				t.Errorf("new leader %q: the session was closed while the busy node's renewals failed", leader)
			}
		})
	}
}

func TestPostpone_DoesNotAddToTheGraceOfASlowSDK(t *testing.T) {
	inWorld(t, func(w *world, _, n2, _ *node) {
		id, d := w.publish(n2, 1)[0], w.crowded()
		w.with(func() { w.sessions[id].Agent, n2.exceptions = "Nacos-Python-Client:v2", []string{id} })
		time.Sleep(50 * time.Second)
		d.Store(false)
		within(t, "the session, less its extra grace,", 50*time.Second+w.goneAfter(n2, time.Hour)-SlowReconnectGrace, 2*time.Second)
	})
}

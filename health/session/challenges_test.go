package session

import (
	"slices"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

func (w *world) Challenges() []registry.Challenge {
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.Clone(w.challenges)
}

// verdictOn challenges a claim of a session and waits for the leader's verdict.
func (w *world) verdictOn(id string) (abandoned bool, took time.Duration) {
	w.t.Helper()
	began, logged := time.Now(), len(w.commands())
	w.with(func() { w.challenges = []registry.Challenge{{Claim: registry.Claim{Session: id}, Index: w.index}} })
	defer w.with(func() { w.challenges = nil })
	for time.Since(began) < 10*time.Second {
		time.Sleep(10 * time.Millisecond)
		for _, l := range w.commands()[logged:] {
			if batch, is := l.command.(command.ChallengeBatch); is {
				return batch.Items[0].Abandoned, time.Since(began)
			}
		}
	}
	w.t.Fatalf("no verdict on %s", id)
	return false, 0
}

func TestChallenge_EndsAClaimOnlyWhenItsConnectionIsGone(t *testing.T) {
	for name, tc := range map[string]struct {
		fault     func(w *world, holder *node, id string)
		abandoned bool
	}{
		"connection alive": {func(*world, *node, string) {}, false},
		"alive under a new leader": {func(w *world, _ *node, _ string) {
			w.depose()
			time.Sleep(3 * time.Second)
			w.elect("n3")
		}, false},
		"node killed":                   {func(w *world, n *node, _ string) { w.die(n) }, true},
		"node unreachable":              {func(w *world, n *node, _ string) { w.with(func() { n.cut = true }) }, true},
		"node restarted":                {func(w *world, n *node, _ string) { w.die(n); w.publish(w.start(n.id, 2), 1) }, true},
		"node killed with the leader":   {func(w *world, n *node, _ string) { w.die(n); w.elect("n3") }, true},
		"connection closed by its node": {func(w *world, n *node, id string) { w.with(func() { n.exceptions = []string{id} }) }, true},
	} {
		for offset := time.Duration(0); offset < renewEvery; offset += 130 * time.Millisecond {
			inWorld(t, func(w *world, _, n2, _ *node) {
				id := w.publish(n2, 1)[0]
				time.Sleep(5*time.Second + offset)
				tc.fault(w, n2, id)
				if abandoned, took := w.verdictOn(id); abandoned != tc.abandoned || abandoned && took >= 3*time.Second {
					t.Errorf("%s at +%s: abandoned %t after %s", name, offset, abandoned, took)
				}
			})
		}
	}
}

func TestGrace_IsLongerOnlyForPythonClients(t *testing.T) {
	for name, fault := range map[string]func(w *world, n *node, ids []string){
		"node killed":       func(w *world, n *node, _ []string) { w.die(n) },
		"node restarted":    func(w *world, n *node, _ []string) { w.die(n); w.start(n.id, 2) },
		"clients sent away": func(w *world, n *node, ids []string) { w.with(func() { n.exceptions = ids }) },
	} {
		inWorld(t, func(w *world, _, n2, _ *node) {
			ids := w.publish(n2, 2)
			w.with(func() {
				w.sessions[ids[0]].Agent, w.sessions[ids[1]].Agent = "Nacos-Python-Client:v3.2.0", "Nacos-Java-Client:v2.5.1"
			})
			time.Sleep(5 * time.Second)
			fault(w, n2, ids)
			time.Sleep(DefaultTTL + 2*time.Second)
			if _, python := w.Session(ids[0]); !python || w.left(n2) != 1 {
				t.Errorf("%s: %d sessions after the TTL, Python's among them: %t", name, w.left(n2), python)
			}
			if took := w.goneAfter(n2, time.Hour); took < SlowReconnectGrace-3*time.Second || took > SlowReconnectGrace {
				t.Errorf("%s: Python's session ended %s later", name, took)
			}
		})
	}
}

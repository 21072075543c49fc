package fsm

import (
	"testing"

	"pgregory.net/rapid"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// richAttempts is richMinimums at the next level, which adds no record.
func richAttempts(t testing.TB) *node {
	n := richMinimums(t)
	n.time -= second // so that the marks of richRestore have not expired
	n.Apply(n.entry(command.FeatureLevel{Level: command.LevelAttempts}, command.Attempt{ID: 2, Term: n.term, Command: register("left", "10.0.0.1", 3)}))
	return n
}

// genAttempt sometimes makes an attempt of a command, for this term or the last.
func genAttempt(t *rapid.T, c command.Command, s *script) command.Command {
	switch command.Open(c).Command.(type) {
	case command.Register, command.Deregister, command.SessionPublish, command.PublishBatch:
		if age := rapid.Uint64Range(0, 7).Draw(t, "attempt"); age >= 6 {
			return command.Attempt{ID: s.index, Term: s.term + 6 - age, Command: c}
		}
	}
	return c
}

func TestAttempt_TakesEffectOnlyInItsTermAndFromItsLevel(t *testing.T) {
	for _, c := range []command.Command{
		register("orders", "127.0.1.2", 80), leave("orders", "127.0.1.1"), command.IfRevision(register("orders", "127.0.1.2", 80), 0),
		claimOf("c", "orders", "127.0.1.2"), command.PublishBatch{Publishes: []command.SessionPublish{claimOf("c", "orders", "127.0.1.2")}},
	} {
		n := newNode(t)
		n.all(command.FeatureLevel{Level: command.LevelAttempts - 1}, register("orders", "127.0.1.1", 80))
		first := command.Attempt{ID: 2, Term: n.term, Command: c}
		n.refused(first, registry.ErrUnsupported)
		n.ok(command.FeatureLevel{Level: command.LevelAttempts})
		n.term++
		n.refused(first, registry.ErrNotLeader)
		if r := n.ok(command.Attempt{ID: 4, Term: n.term, Command: c}); !r.Changed || r.Attempt != 4 {
			t.Errorf("%T: %+v", c, r)
		}
	}
}

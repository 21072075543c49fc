package fsm

import (
	"reflect"
	"testing"

	"pgregory.net/rapid"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

func publishIn(service string, sequence uint64, ports ...uint16) command.SessionPublish {
	c := publish("batcher", ports...)
	c.Service, c.Sequence = key(service), sequence
	return c
}

func batchOf(all ...command.SessionPublish) command.PublishBatch {
	return command.PublishBatch{Publishes: all}
}

// richBatches is richWebhooks with instances whose positions come from a batch.
func richBatches(t testing.TB) *node {
	n := richWebhooks(t)
	n.time -= second // so that the marks of richRestore have not expired
	entry := n.entry(command.FeatureLevel{Level: command.LevelPublishBatch},
		batchOf(publishIn("first", 1, 1), publishIn("second", 2, 1, 2)), register("after", "10.0.0.9", 1))
	for _, result := range n.Apply(entry).([]command.Result) {
		if result.Err != nil || result.Refusals != nil {
			t.Fatalf("%+v", result)
		}
	}
	return n
}

func TestPublishBatch_NeedsItsLevelAndRefusesOneByOne(t *testing.T) {
	n := newNode(t)
	persistent := register("b", "10.0.0.1", 1)
	persistent.Spec.Ephemeral = false
	n.all(command.FeatureLevel{Level: command.LevelPublishBatch - 1}, persistent)
	late := publishIn("c", 3, 1)
	late.Deadline = 1
	batch := batchOf(publishIn("a", 1, 1), publishIn("b", 2, 1), late, publishIn("d", 4, 1))
	n.refused(batch, registry.ErrUnsupported)

	n.ok(command.FeatureLevel{Level: command.LevelPublishBatch})
	r := n.ok(batch)
	if f := r.Refusals; len(f) != 4 || f[0] != nil || !f[1].Is(registry.ErrKindMismatch) || !f[2].Is(registry.ErrTimeout) || f[3] != nil {
		t.Fatalf("refusals %v", f)
	}
	if n.Service(key("a")).Len() != 1 || n.Service(key("c")) != nil || n.Service(key("d")).Len() != 1 || !r.Changed {
		t.Fatalf("result %+v, state\n%s", r, contents(t, n.FSM))
	}
	// The batch timed out for its proposer, and arrives again after a withdrawal.
	n.ok(batchOf(publishIn("a", 5), publishIn("d", 6)))
	if r := n.ok(batch); r.Skipped != 4 || r.Changed || n.Service(key("a")).Len() != 0 {
		t.Errorf("an overtaken batch: %+v", r)
	}
}

// The states include the timeline and the outbox.
func TestPublishBatch_ActsAsItsPublishesDo(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		apart, together := newNode(t), newNode(t)
		for _, n := range []*node{apart, together} {
			defer n.Close()
			n.all(command.FeatureLevel{Level: Level}, subscribeAll)
		}
		for range rapid.IntRange(1, 8).Draw(rt, "entries") {
			var batch command.PublishBatch
			var singles, others []command.Command
			for range rapid.IntRange(0, 30).Draw(rt, "commands") {
				c := genCommand(rt, apart.FSM, apart.script)
				if p, is := c.(command.SessionPublish); is {
					batch.Publishes, singles = append(batch.Publishes, p), append(singles, p)
				} else {
					others = append(others, c)
				}
			}
			want := apart.Apply(apart.entry(append(singles, others...)...)).([]command.Result)
			got := together.Apply(together.entry(append([]command.Command{batch}, others...)...)).([]command.Result)
			refusals := append(got[0].Refusals, make([]*registry.Error, len(singles))...)
			for i := range singles {
				if !reflect.DeepEqual(refusals[i], want[i].Err) {
					rt.Fatalf("publish %d is refused with %v, and alone with %v", i, refusals[i], want[i].Err)
				}
			}
			compareReplicas(rt, t, apart.FSM, together.FSM)
		}
	})
}

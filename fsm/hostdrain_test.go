package fsm

import (
	"testing"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

func hostKeys(services ...string) (keys []registry.InstanceKey) {
	for _, name := range services {
		keys = append(keys, spec("10.0.0.1", 80).In(key(name)))
	}
	return keys
}

func hostDrain(until int64, services ...string) command.HostDrain {
	return command.HostDrain{Keys: hostKeys(services...), Reason: "kernel", Author: "ann", Until: until}
}

func richHostDrains(t testing.TB) *node {
	n := richAuthMode(t)
	n.time -= second
	n.Apply(n.entry(command.FeatureLevel{Level: command.LevelHostDrains}, register("a", "10.0.0.1", 80), hostDrain(1<<41, "a")))
	return n
}

// hostHistory has every rule of the command. log-v26.txt holds it, with the digest after each step.
func hostHistory() []command.Command {
	keys := hostKeys("a", "b", "c")
	return []command.Command{
		command.FeatureLevel{Level: command.LevelHostDrains},
		register("a", "10.0.0.1", 80), register("b", "10.0.0.1", 80), register("c", "10.0.0.1", 80),
		command.OverrideSet{Override: registry.Override{Key: keys[1], Weight: new(2.0), Reason: "larger"}},
		command.OverrideSet{Override: registry.Override{Key: keys[2], Enabled: new(false), Reason: "bug", Drain: &registry.Drain{}}},
		hostDrain(1<<41, "a", "b", "c", "gone"),
		hostDrain(1<<40, "a", "b", "c"),
		hostDrain(0, "a", "b", "c"),
		command.HostDrain{Keys: hostKeys("a", "b", "c", "gone"), End: true},
	}
}

func TestHostDrain_KeepsWhatOthersHaveSet(t *testing.T) {
	n, history, keys := newNode(t), hostHistory(), hostKeys("a", "b", "c", "gone")
	n.all(history[:7]...)
	for _, name := range []string{"a", "b", "c"} {
		n.wantServed(name)
	}
	if o := n.Inspector().Override(keys[3]); o != nil {
		t.Errorf("an instance that had left has the drain %+v", o)
	}
	if shorter := n.ok(history[7]); shorter.Changed || n.Inspector().Override(keys[0]).Until != 1<<41 {
		t.Errorf("a shorter drain has cut the first: %+v", n.Inspector().Override(keys[0]))
	}
	if longer := n.ok(history[8]); !longer.Changed || n.Inspector().Override(keys[0]).Until != 0 {
		t.Errorf("a longer drain has not prolonged the first: %+v", n.Inspector().Override(keys[0]))
	}
	n.ok(history[9])
	n.wantServed("a", "10.0.0.1")
	n.wantServed("b", "10.0.0.1")
	n.wantServed("c")
	if o := n.Inspector().Override(keys[1]); *o.Weight != 2 || o.Reason != "larger" {
		t.Errorf("the weight's override is %+v", o)
	}
	if n.ok(history[9]).Changed {
		t.Error("a second end has changed something")
	}
}

func TestHostDrain_AppliesWholeOrNotAtAll(t *testing.T) {
	n := newNode(t)
	n.all(hostHistory()[:4]...)
	for port := 1; port < registry.MaxOverrides; {
		var batch []command.Command
		for ; port < registry.MaxOverrides && len(batch) < 200; port++ {
			batch = append(batch, drain(uint16(port), 0))
		}
		n.Apply(n.entry(batch...))
	}
	n.refused(hostDrain(0, "a", "b"), registry.ErrInvalid)
	if o := n.Inspector().Override(hostKeys("a")[0]); o != nil {
		t.Fatalf("a refused drain has left %+v", o)
	}
	n.ok(hostDrain(0, "a"))
}

func TestLevels_HostDrains(t *testing.T) {
	fromLevel(t, command.LevelHostDrains, "one command drains a host", func(n *node) bool {
		n.ok(register("a", "10.0.0.1", 80))
		return n.do(hostDrain(0, "a")).Err == nil && !n.Instance(hostKeys("a")[0]).Enabled
	})
}

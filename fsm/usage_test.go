package fsm

import (
	"fmt"
	"maps"
	"reflect"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/rollcall-io/rollcall/fsm/state"
	"github.com/rollcall-io/rollcall/internal/limits/usage"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// counts is all that the ledger of an FSM says about its state.
func counts(f *FSM) map[string]any {
	l := f.state.Ledger()
	all := map[string]any{"totals": l.Totals, "bytes": f.Meter().Summary().Bytes, "namespaces": maps.Collect(l.Namespaces()),
		"configs": maps.Collect(f.state.Configs.Weights())}
	for _, namespace := range f.NamespaceIDs() {
		for _, svc := range f.Services(namespace) {
			for _, in := range svc.Instances() {
				c := usage.ClientOf(in)
				address, program := l.Groups(c)
				all[fmt.Sprint(c)] = [...]int64{address, program, l.Session(c.Session)}
			}
		}
	}
	return all
}

func TestUsage_KeptByApplyEqualsThatOfASnapshot(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		applied, loaded := New(Options{}), New(Options{})
		defer applied.Close()
		defer loaded.Close()
		genLog(rt, applied, newScript(t))
		load(t, loaded, save(t, applied))
		if kept, counted := counts(applied), counts(loaded); !reflect.DeepEqual(kept, counted) {
			rt.Fatalf("kept %v\ncounted %v", kept, counted)
		}
	})
}

// The leader's decision rests on Demand, and on Most as its bound.
func TestDemand_CoversWhatACommandAdds(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		f, s := New(Options{}), newScript(t)
		defer f.Close()
		genLog(rt, f, s)
		for range 20 {
			c := genCommand(rt, f, s)
			if rapid.IntRange(0, 9).Draw(rt, "fallback") == 9 {
				c = genFallback(rt)
			}
			d, before := f.state.Demand(c), f.state.Ledger().Namespace(f.state.Demand(c).Service.Namespace)
			if namespace, most, known := usage.Most(c); known && d.Bytes() > f.Meter().Summary().WithBorrowers(namespace, most) {
				rt.Fatalf("%+v demands %d bytes, above its bound of %d", c, d.Bytes(), most)
			}
			overlays := f.state.Edits.Len() + f.state.Overrides.Len()
			f.Apply(s.entry(c))
			added := f.state.Ledger().Namespace(d.Service.Namespace)
			if added.Instances-before.Instances > max(d.Adds.Instances, 0) || added.Services-before.Services > d.Adds.Services {
				rt.Fatalf("%+v demanded %+v, and the namespace went from %+v to %+v", c, d.Adds, before, added)
			}
			// The first edit or override of an instance is free, and so is a waiting claim that takes its place.
			exact := overlays+f.state.Edits.Len()+f.state.Overrides.Len() == 0 && c.CommandKind() != command.KindSessionPublish
			if exact && c.CommandKind() != command.KindPatch && added.Bytes-before.Bytes > max(d.Adds.Bytes, 0) {
				rt.Fatalf("%+v demanded %+v, and the namespace went from %+v to %+v", c, d.Adds, before, added)
			}
		}
	})
}

func TestUsage_IsCloseToTheHeap(t *testing.T) {
	if testing.Short() {
		t.Skip("takes over a second; scripts/test.sh --rest runs it")
	}
	instance := func(i int, metadata ...registry.Pair) registry.Spec {
		s := spec(fmt.Sprintf("127.%d.%d.1", i/256, i%256), 80)
		s.Metadata = registry.NewMetadata(append(s.Metadata, metadata...))
		return s
	}
	service := func(i int) registry.ServiceKey { return key(fmt.Sprint("service-", i)) }
	var pairs []registry.Pair
	for i := range 500 {
		pairs = append(pairs, registry.Pair{Key: fmt.Sprint("k", i), Value: "v"})
	}
	for name, c := range map[string]struct {
		count int
		make  func(i int) command.Command
	}{
		"small instances": {10_000, func(i int) command.Command { return command.Register{Service: service(i / 20), Spec: instance(i)} }},
		"16,000 bytes of metadata": {500, func(i int) command.Command {
			return command.Register{Service: service(i / 50), Spec: instance(i, registry.Pair{Key: "k", Value: strings.Repeat("v", 16_000)})}
		}},
		"500 pairs of metadata": {300, func(i int) command.Command { return command.Register{Service: service(i), Spec: instance(i, pairs...)} }},
		"a session and a service each": {5000, func(i int) command.Command {
			p := publish(fmt.Sprint("1800000000000_127.0.0.1_", i), 80)
			p.Service = service(i)
			return p
		}},
		"histories": {2000, func(i int) command.Command {
			return writeOf(putConfig(fmt.Sprint(i/8), fmt.Sprint(i%4, strings.Repeat("x", 1000))))
		}},
		"a namespace each": {5000, func(i int) command.Command {
			return command.ServiceCreate{Key: registry.NewServiceKey(fmt.Sprint("namespace-", i), "", "orders")}
		}},
	} {
		n := newNode(t)
		n.ok(command.FeatureLevel{Level: Level})
		before := liveHeap()
		for i := range c.count {
			n.ok(c.make(i))
		}
		n.state.Timeline = state.Timeline{} // it has a bound of its own
		heap, estimate := int64(liveHeap()-before), n.Meter().Summary().Bytes
		t.Logf("%s: %d bytes each on the heap, %d estimated", name, heap/int64(c.count), estimate/int64(c.count))
		if estimate < heap*4/5 || estimate > heap*8/5 {
			t.Errorf("%s: %d bytes are estimated, the heap grew by %d", name, estimate, heap)
		}
	}
}

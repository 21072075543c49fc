package plan

import (
	"fmt"
	"io"
	"maps"
	"reflect"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

var (
	orders = apiv1.ServiceKey{Namespace: "public", Group: "G", Service: "orders"}
	policy = Policy{
		Source: "nacos", TTL: 90 * time.Second, Linger: 2 * time.Second, Hold: time.Hour, Settle: time.Minute,
	}
)

type list = []Instance

func original(port int, edits ...func(*Instance)) Instance {
	in := Instance{
		InstanceKey: apiv1.InstanceKey{ServiceKey: orders, Cluster: "A", IP: "10.0.0.1", Port: uint16(port)},
		Values:      apiv1.Values{Weight: 1, Enabled: true}, Healthy: true, Ephemeral: true,
	}
	for _, edit := range edits {
		edit(&in)
	}
	return in
}

func mirror(port int, edits ...func(*Instance)) Instance {
	return original(port, append(edits, marked)...)
}

func marked(in *Instance)     { *in = in.mirror(policy.Source, policy.TTL) }
func foreign(in *Instance)    { *in = in.mirror("other", policy.TTL) }
func unhealthy(in *Instance)  { in.Healthy = false }
func disabled(in *Instance)   { in.Enabled = false }
func persistent(in *Instance) { in.Ephemeral = false }
func heavier(in *Instance)    { in.Weight = 2 }
func inB(in *Instance)        { in.Cluster = "B" }

func holding(all ...Instance) Snapshot { return Snapshot{Instances: all} }

func at(second int) time.Time { return time.Unix(1e9+int64(second), 0) }

// expect plans a round and compares its changes and the number of renewals with want.
func expect(t *testing.T, p *Planner, second int, source, target Snapshot, want string) Plan {
	t.Helper()
	got, text := p.Plan(at(second), source, target), ""
	for _, c := range got.Changes {
		text += fmt.Sprintf("%s %s%d, ", c.Action, c.Cluster, c.Port)
	}
	if text += fmt.Sprint("renew ", len(got.Renew)); text != want {
		t.Errorf("at %d s: %q, want %q", second, text, want)
	}
	return got
}

func TestPlan_OneRound(t *testing.T) {
	limited := Traits{ServingOnly: true, OnePerEndpoint: true}
	for name, c := range map[string]struct {
		traits         Traits
		source, target list
		want           string
	}{
		"new":     {source: list{original(1)}, want: "create A1, renew 0"},
		"current": {source: list{original(1)}, target: list{mirror(1)}, want: "renew 1"},
		"creations last": {
			Traits{}, list{original(1), original(2, heavier)}, list{mirror(2)}, "update A2, create A1, renew 1",
		},
		"disabled":               {Traits{}, list{original(1, disabled)}, list{mirror(1)}, "update A1, renew 1"},
		"unhealthy gets no beat": {Traits{}, list{original(1, unhealthy)}, list{mirror(1)}, "update A1, renew 0"},
		"recovered":              {Traits{}, list{original(1)}, list{mirror(1, unhealthy)}, "update A1, renew 1"},
		"mirror with override":   {Traits{}, list{original(1)}, list{original(1, marked, heavier)}, "update A1, renew 1"},
		"never sent back":        {source: list{original(1, foreign)}, want: "renew 0"},
		"persistent":             {source: list{original(1, persistent)}, want: "renew 0"},
		"taken over":             {Traits{}, list{original(1, heavier)}, list{original(1)}, "renew 0"},
		"moved to other cluster": {
			Traits{}, list{original(1)}, list{mirror(1), original(1, inB)}, "remove A1, renew 0",
		},
		"beside its client": {target: list{mirror(1), original(1)}, want: "remove A1, renew 0"},
		"of another bridge": {
			Traits{}, list{original(1)}, list{original(1, foreign), original(2, foreign)}, "renew 0",
		},
		"listed twice": {Traits{}, list{original(1), original(1, unhealthy)}, list{mirror(1)}, "renew 1"},
		"not serving": {
			limited, list{original(1, disabled), original(2, unhealthy)}, list{mirror(1)}, "remove A1, renew 0",
		},
		"one per endpoint": {limited, list{original(1, inB), original(1)}, nil, "create A1, renew 0"},
	} {
		t.Run(name, func(t *testing.T) {
			expect(t, New(policy, c.traits), 0, holding(c.source...), holding(c.target...), c.want)
		})
	}
}

func TestPlan_MirrorLingersAfterItsOriginal(t *testing.T) {
	p, target := New(policy, Traits{}), holding(mirror(1), mirror(2))
	expect(t, p, 0, holding(original(1), original(2)), target, "renew 2")
	expect(t, p, 10, holding(original(1)), target, "renew 2")
	expect(t, p, 12, holding(original(1)), target, "remove A2, renew 1")
}

func TestPlan_RestartedSourceWipesNothing(t *testing.T) {
	all, target := holding(original(1), original(2), original(3)), holding(mirror(1), mirror(2), mirror(3))
	for name, before := range map[string][]Snapshot{
		"seen down": {all, {Down: true}}, "seen empty": {all, {}}, "new bridge": nil,
	} {
		t.Run(name, func(t *testing.T) {
			p := New(policy, Traits{})
			for i, source := range before {
				expect(t, p, 100*i, source, target, "renew 3")
			}
			expect(t, p, 101, holding(original(1), original(2)), target, "renew 3")
			expect(t, p, 110, holding(original(1)), target, "renew 3")
			// 2 came back and then left; 3 has not come back yet.
			if got := expect(t, p, 159, holding(original(1)), target, "remove A2, renew 2"); got.Held != 1 {
				t.Errorf("%d held", got.Held)
			}
			expect(t, p, 161, holding(original(1)), target, "remove A2, remove A3, renew 1")
		})
	}
}

func TestPlan_LostNodeOfTheSourceWipesNothing(t *testing.T) {
	var source, target list
	for port := range 30 {
		source, target = append(source, original(port)), append(target, mirror(port))
	}
	p := New(policy, Traits{})
	for i, left := range []int{30, 20, 20} {
		expect(t, p, 50*i, holding(source[:left]...), holding(target...), "renew 30")
	}
}

func TestPlan_UnreadSideIsNotEmpty(t *testing.T) {
	for _, unread := range []Snapshot{{Down: true}, {Unread: map[apiv1.ServiceKey]error{orders: io.EOF}}} {
		p := New(policy, Traits{})
		expect(t, p, 0, holding(original(1)), unread, "renew 0")
		expect(t, p, 1, unread, holding(mirror(1)), "renew 1")
		expect(t, p, 3600, unread, holding(mirror(1)), "renew 1")
		expect(t, p, 3601, unread, holding(mirror(1)), "remove A1, renew 0")
	}
}

func TestPlan_RedirectedClientGetsItsMirror(t *testing.T) {
	for want, beats := range map[string][]int{
		"adopt A1, renew 0":  {0, 5, 10, 15},
		"update A1, renew 0": {0, 5, 30, 35}, // two bridges
	} {
		p, m := New(policy, Traits{}), mirror(1)
		for _, second := range beats {
			m.LastBeat = at(second)
			expect(t, p, second, holding(original(1)), holding(m), "renew 1")
		}
		c := expect(t, p, beats[3]+1, holding(original(1, unhealthy)), holding(m), want).Changes[0]
		if c.Action == Adopt && !reflect.DeepEqual(c.Instance, original(1)) {
			t.Errorf("adopted as %+v", c.Instance)
		}
	}
}

func TestPlan_InheritedMarkRemovesNoClient(t *testing.T) {
	p := New(Policy{Source: policy.Source}, Traits{StickyMetadata: true})
	expect(t, p, 0, holding(), holding(mirror(1), mirror(2)), "renew 0")
	expect(t, p, 24, holding(), holding(mirror(1), mirror(2, unhealthy)), "renew 0")
	got := expect(t, p, 25, holding(), holding(mirror(1), mirror(2, unhealthy)), "adopt A1, renew 0")
	if source := got.Changes[0].Source(); source != "" {
		t.Errorf("still a mirror of %s", source)
	}
}

func TestChange_Allowed(t *testing.T) {
	for want, present := range map[string]list{
		"[create]":              {original(2)},
		"[update remove adopt]": {mirror(1)},
		"[update remove]":       {mirror(1, unhealthy)},
		"[remove]":              {mirror(1), original(1)},
		"[]":                    {original(1, inB)},
	} {
		got := slices.DeleteFunc([]Action{Create, Update, Remove, Adopt}, func(a Action) bool {
			return !Change{a, mirror(1), policy.Source}.Allowed(present)
		})
		if fmt.Sprint(got) != want {
			t.Errorf("%+v allows %v, want %s", present, got, want)
		}
	}
}

func drawRegistry(t *rapid.T) instances {
	edit := rapid.SampledFrom([]func(*Instance){marked, foreign, unhealthy, disabled, persistent, heavier, inB})
	all := instances{}
	for _, port := range rapid.SliceOfN(rapid.IntRange(1, 4), 0, 8).Draw(t, "ports") {
		in := original(port, rapid.SliceOfN(edit, 0, 3).Draw(t, "edits")...)
		all[in.InstanceKey] = in
	}
	return all
}

func TestPlan_ChangesOnlyItsMirrorsAndConverges(t *testing.T) {
	read := func(all instances) Snapshot { return holding(slices.Collect(maps.Values(all))...) }
	rapid.Check(t, func(t *rapid.T) {
		traits := Traits{ServingOnly: rapid.Bool().Draw(t, "serving"), OnePerEndpoint: rapid.Bool().Draw(t, "one")}
		p, source, target := New(Policy{Source: policy.Source}, traits), drawRegistry(t), drawRegistry(t)
		for _, c := range p.Plan(at(0), read(source), read(target)).Changes {
			if old, found := target[c.InstanceKey]; found && old.Source() != policy.Source {
				t.Fatalf("%s of %+v", c.Action, old)
			}
			if target[c.InstanceKey] = c.Instance; c.Action == Remove {
				delete(target, c.InstanceKey)
			}
		}
		if again := p.Plan(at(1), read(source), read(target)).Changes; len(again) > 0 {
			t.Fatalf("second round: %+v", again)
		}
	})
}

func TestCompare(t *testing.T) {
	zoned := func(in *Instance) { in.Metadata = map[string]string{"zone": "a"} }
	rounded := func(in *Instance) { in.Weight = 1.0000001 }
	var got []string
	for _, d := range Compare(
		list{original(1), original(2, unhealthy), original(3), original(4), original(5, zoned), original(6), mirror(6)},
		list{mirror(1, rounded), original(4, unhealthy), original(5, heavier), original(6)},
	) {
		got = append(got, fmt.Sprintf("%d %s: %s, %s", d.Port, d.Field, d.Nacos, d.Rollcall))
	}
	want := []string{
		"3 state: healthy, absent", "4 state: healthy, unhealthy", "5 weight: 1, 2", "5 metadata.zone: a, (none)",
		"6 state: listed 2 times, healthy",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q", got)
	}
}

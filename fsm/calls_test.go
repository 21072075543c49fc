package fsm

import (
	"testing"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

var (
	laterDrain = command.OverrideSet{Override: registry.Override{Key: challengedKey, Enabled: new(false), Drain: &registry.Drain{}}, KeepsValues: true}
	laterEdit  = command.Patch{Key: challengedKey, Enabled: new(false)}
)

func withdrawalAt(id string, call command.Call) command.SessionPublish {
	c := withdrawalBy(id)
	c.Call = call
	return c
}

// deregistrationsAt are the ways to deregister what the session "old" has published as the ports 80 and 81.
func deregistrationsAt(call command.Call) map[string]command.Command {
	merged := publish("old", 80)
	merged.Withdrawn = withdrawalBy("old").Withdrawn
	merged.Call = call
	rest := publish("new", 81)
	rest.Batch = true
	rest.Call = call
	return map[string]command.Command{
		"an operator's":              by(alice, command.Deregister{Key: challengedKey, Call: call}),
		"over HTTP":                  command.Deregister{Key: challengedKey, ByClient: true, ClientIP: session("old").ClientIP, Call: call},
		"its own":                    withdrawalAt("old", call),
		"a later connection's":       withdrawalAt("new", call),
		"merged with a registration": merged,
		"left out of a batch":        rest,
	}
}

func publishedAt(t *testing.T, level uint32) *node {
	n := newNode(t)
	n.all(command.FeatureLevel{Level: level}, publish("old", 80, 81))
	return n
}

// returned is the instance after a snapshot, all verdicts and its next registration.
func (n *node) returned() *registry.Instance {
	load(n.tb, n.FSM, save(n.tb, n.FSM))
	n.all(n.allAbandoned(), publish("next", 80))
	return n.Instance(challengedKey)
}

func richCalls(t testing.TB) *node {
	n := richEndedClaims(t)
	n.time -= second
	n.Apply(n.entry(command.FeatureLevel{Level: command.LevelCalls}, publish("old", 80),
		command.Patch{Key: challengedKey, Weight: new(7.0), Enabled: new(false), Healthy: new(false), App: new("a"), Metadata: &registry.Metadata{{Key: "k"}}},
		command.OverrideSet{Override: registry.Override{Key: challengedKey, Enabled: new(false), Weight: new(2.0)}},
		withdrawalAt("new", command.Call{Index: n.Applied()})))
	return n
}

func TestDeregistration_EndsOnlyWhatIsOlderThanItsCall(t *testing.T) {
	for name := range deregistrationsAt(command.Call{}) {
		for _, level := range []uint32{command.LevelCalls - 1, command.LevelCalls} {
			for _, disable := range []command.Command{laterDrain, laterEdit} {
				for _, when := range []string{"before", "after", "before and after"} {
					n := publishedAt(t, level)
					if when != "after" {
						n.ok(disable)
					}
					call := command.Call{Index: n.Applied()}
					if when != "before" {
						n.ok(disable)
					}
					n.ok(deregistrationsAt(call)[name])
					if want := when == "before" || level < command.LevelCalls; n.returned().Enabled != want {
						t.Errorf("level %d, %s, %T %s the call: want enabled %t", level, name, disable, when, want)
					}
				}
			}
		}
	}
}

func TestDeregistration_IsRefusedOnlyIfItsExactCallMatters(t *testing.T) {
	for name := range deregistrationsAt(command.Call{}) {
		for _, disable := range []command.Command{laterDrain, laterEdit} {
			n := publishedAt(t, command.LevelCalls)
			set := n.ok(disable).Index
			n.refused(deregistrationsAt(command.Call{Index: set - 1, AtLeast: true})[name], registry.ErrGuardFailed)
			n.ok(deregistrationsAt(command.Call{Index: set, AtLeast: true})[name])
			if !n.returned().Enabled {
				t.Errorf("%s: the older %T stays", name, disable)
			}
		}
	}
}

func TestDeregistration_EndsTheOlderPartOfAValue(t *testing.T) {
	weight := command.OverrideSet{Override: registry.Override{Key: challengedKey, Weight: new(7.0)}}
	both := laterDrain.Override
	both.Weight = new(7.0)
	for name, row := range map[string]struct {
		older, newer command.Command
		enabled      bool
		weight       float64
	}{
		"a drain, then a weight":     {laterDrain, command.OverrideSet{Override: both, KeepsEnabled: true}, true, 7},
		"a weight, then a drain":     {weight, command.OverrideSet{Override: both, KeepsValues: true}, false, 1},
		"a stop hook, then a weight": {laterEdit, command.Patch{Key: challengedKey, Weight: new(7.0)}, true, 7},
		"a weight, then a stop hook": {command.Patch{Key: challengedKey, Weight: new(7.0)}, laterEdit, false, 1},
		"a stop hook, then a batch":  {laterEdit, command.MetadataBatch{Service: challengedKey.Service, Metadata: registry.Metadata{{Key: "k"}}}, true, 1},
	} {
		n := publishedAt(t, command.LevelCalls)
		call := command.Call{Index: n.ok(row.older).Index}
		n.all(row.newer, withdrawalAt("old", call))
		if in := n.returned(); in.Enabled != row.enabled || in.Weight != row.weight {
			t.Errorf("%s: enabled %t with weight %g", name, in.Enabled, in.Weight)
		}
	}
}

func TestVerdict_OnALiveClaimLeavesAnEditMadeMeanwhile(t *testing.T) {
	for level, enabled := range map[uint32]bool{command.LevelCalls - 1: true, command.LevelCalls: false} {
		n := publishedAt(t, level)
		n.all(command.Patch{Key: challengedKey, Weight: new(7.0)}, withdrawalBy("new"), laterEdit)
		alive := n.allAbandoned()
		alive.Items[0].Abandoned = false
		n.ok(alive)
		if in := n.Instance(challengedKey); in.Enabled != enabled || in.Weight != 1 {
			t.Errorf("level %d: enabled %t with weight %g", level, in.Enabled, in.Weight)
		}
	}
}

func TestVerdict_CompletesALaterDeregistrationThatWaitedForIt(t *testing.T) {
	comes := publish("other", 80)
	comes.Session.ClientIP = "10.9.9.9"
	leaves := withdrawalBy("other")
	leaves.Session = comes.Session
	n := publishedAt(t, command.LevelCalls)
	n.all(comes, withdrawalBy("new"), laterEdit, leaves)
	if !n.returned().Enabled {
		t.Error("the edit has outlasted the second deregistration")
	}
}

func TestDeregistration_EndsValuesFromBelowItsLevel(t *testing.T) {
	n := publishedAt(t, command.LevelCalls-1)
	n.all(laterDrain, laterEdit, withdrawalBy("new"))
	in := n.Instance(challengedKey)
	if in.Override().EnabledAt != 0 || in.Edit().SetAt.Enabled != 0 || n.Challenges()[0].Called != 0 {
		t.Error("a record has a field that older members cannot read")
	}
	n.all(command.FeatureLevel{Level: command.LevelCalls}, command.Patch{Key: challengedKey, Weight: new(7.0)})
	if in := n.returned(); !in.Enabled || in.Weight != 7 {
		t.Errorf("enabled %t with weight %g", in.Enabled, in.Weight)
	}
}

func TestCall_IsNotLoggedBelowItsLevel(t *testing.T) {
	call := command.Call{Index: 5, AtLeast: true}
	batch := command.PublishBatch{Publishes: []command.SessionPublish{withdrawalAt("old", call)}}
	for _, c := range []command.Command{deregistrationsAt(call)["over HTTP"], withdrawalAt("old", call), batch, laterDrain} {
		below := command.Version(command.AtLevel(c, command.LevelCalls-1))
		if at := command.Version(command.AtLevel(c, command.LevelCalls)); at != command.Version(c) || below != at-1 {
			t.Errorf("%T has version %d at the level and %d below", c, at, below)
		}
	}
}

func TestOverride_SetAgainKeepsItsRevision(t *testing.T) {
	n := publishedAt(t, command.LevelCalls)
	first := n.ok(laterDrain).Index
	again := n.ok(laterDrain)
	if again.Changed || n.Instance(challengedKey).Override().Revision != first || n.Service(challengedKey.Service).Revision != first {
		t.Error("the same drain counts as a change")
	}
}

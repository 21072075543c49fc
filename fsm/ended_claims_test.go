package fsm

import (
	"fmt"
	"testing"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

var challengedKey = publish("old", 80).Specs[0].In(key("orders"))

// claimEnds are the ways in which the claim of the session "old" can end before the verdict on it.
var claimEnds = map[string]command.Command{
	"its own deregistration": withdrawalBy("old"),
	"its connection's end":   command.SessionClose{Items: []registry.SessionRef{{ID: "old", Published: 1 << 30}}},
	"an operator's removal":  command.Deregister{Key: challengedKey},
}

func withdrawalBy(id string) command.SessionPublish {
	c := publish(id)
	c.Withdrawn = []registry.Address{challengedKey.Address()}
	return c
}

// allAbandoned is the verdict that ends every challenged claim.
func (n *node) allAbandoned() command.ChallengeBatch {
	verdicts := command.ChallengeBatch{Term: n.term}
	for _, c := range n.Challenges() {
		verdicts.Items = append(verdicts.Items, command.ChallengeVerdict{Claim: c.Claim, Index: c.Index, Abandoned: true})
	}
	return verdicts
}

func richEndedClaims(t testing.TB) *node {
	n := richLinks(t)
	n.time -= second
	n.Apply(n.entry(command.FeatureLevel{Level: command.LevelEndedClaims}, publish("old", 80), withdrawalBy("new"), withdrawalBy("old")))
	return n
}

func TestVerdict_OnAnEndedClaimLeavesTheNextRegistrationsEdit(t *testing.T) {
	for name, end := range claimEnds {
		for level, enabled := range map[uint32]bool{command.LevelEndedClaims - 1: true, command.LevelEndedClaims: false} {
			n := newNode(t)
			n.all(command.FeatureLevel{Level: level}, publish("old", 80), command.Patch{Key: challengedKey, Weight: new(7.0)}, withdrawalBy("new"))
			late := n.allAbandoned()
			n.all(end, publish("new", 80), command.Patch{Key: challengedKey, Enabled: new(false)}, late)
			if in := n.Instance(challengedKey); in.Enabled != enabled || in.Weight != 1 {
				t.Errorf("level %d, after %s: enabled %v with weight %v, want %v with 1", level, name, in.Enabled, in.Weight, enabled)
			}
		}
	}
}

func TestDeregistration_EndsTheOverrideWithTheLastChallengedClaim(t *testing.T) {
	drain := command.OverrideSet{Override: registry.Override{Key: challengedKey, Enabled: new(false)}}
	for name, end := range claimEnds {
		n := newNode(t)
		n.all(command.FeatureLevel{Level: command.LevelEndedClaims}, publish("old", 80), drain, withdrawalBy("new"), end, publish("new", 80))
		n.ok(n.allAbandoned())
		if !n.Instance(challengedKey).Enabled {
			t.Errorf("after %s, the next registration is drained", name)
		}
	}
}

func TestDeregistration_KeepsTheEditWhileAnotherChallengedClaimShows(t *testing.T) {
	for name, end := range claimEnds {
		n := newNode(t)
		n.all(command.FeatureLevel{Level: command.LevelEndedClaims}, publish("older", 80), publish("old", 80),
			command.Patch{Key: challengedKey, Enabled: new(false)}, withdrawalBy("new"), end)
		if in := n.Instance(challengedKey); in != nil && in.Enabled {
			t.Errorf("after %s, the deregistered instance gets traffic again", name)
		}
		n.ok(n.allAbandoned())
		n.wantShown("")
	}
}

func TestVerdict_OnADisplacedClaimLeavesTheNextRegistrationsEdit(t *testing.T) {
	n := newNode(t)
	n.ok(command.FeatureLevel{Level: command.LevelEndedClaims})
	for i := range registry.MaxCovered + 1 {
		n.ok(publish(fmt.Sprint("old", i), 80))
	}
	n.all(withdrawalBy("new"), publish("new", 80), command.Patch{Key: challengedKey, Enabled: new(false)})
	if n.ok(n.allAbandoned()); n.Instance(challengedKey).Enabled {
		t.Error("the edit is lost")
	}
}

func TestDeregistration_BesideAnotherHostsClaimEndsOnlyTheEdit(t *testing.T) {
	other := publish("other", 80)
	other.Session.ClientIP, other.Session.Node = "10.9.9.9", "n9"
	for name, next := range map[string]command.Command{
		"the next registration": publish("new", 80),
		"the node's restart":    command.SessionCloseEpochs{Node: session("old").Node, Epoch: session("old").Epoch + 1},
	} {
		n := newNode(t)
		n.all(command.FeatureLevel{Level: command.LevelEndedClaims}, other, publish("old", 80), command.Patch{Key: challengedKey, Enabled: new(false)},
			command.OverrideSet{Override: registry.Override{Key: challengedKey, Weight: new(2.0)}}, withdrawalBy("new"), next)
		if in := n.Instance(challengedKey); !in.Enabled || in.Weight != 2 {
			t.Errorf("after %s: enabled %v with weight %v, want true with 2", name, in.Enabled, in.Weight)
		}
	}
}

// A node merges a connection's calls while it has no leader.
func TestDeregistration_MergedWithTheNextRegistrationActsLikeTwoCommands(t *testing.T) {
	other, merged := publish("other", 80), publish("new", 80)
	other.Session.ClientIP, merged.Withdrawn = "10.9.9.9", withdrawalBy("new").Withdrawn
	for i, claims := range [][]command.Command{{publish("old", 80)}, {other, publish("old", 80)}, {other, publish("new", 80)}} {
		after := func(calls ...command.Command) registry.Spec {
			n := newNode(t)
			n.ok(command.FeatureLevel{Level: command.LevelEndedClaims})
			n.all(claims...)
			n.all(command.Patch{Key: challengedKey, Enabled: new(false)}, command.OverrideSet{Override: registry.Override{Key: challengedKey, Weight: new(2.0)}})
			n.all(calls...)
			n.ok(n.allAbandoned())
			return n.Instance(challengedKey).Spec
		}
		if got, want := after(merged), after(withdrawalBy("new"), publish("new", 80)); !got.Equal(want) {
			t.Errorf("case %d: %+v, want %+v", i, got, want)
		}
	}
}

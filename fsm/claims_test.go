package fsm

import (
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/registry/roster"
)

// richClaims is richTokens at the level of claims, with every record and field of that level.
func richClaims(t testing.TB) *node {
	t.Helper()
	n := richTokens(t)
	n.ok(command.FeatureLevel{Level: command.LevelClaims})
	n.ok(command.MembersSet{Records: []roster.Record{{ID: "n9", Incarnation: "a9", Address: "n9:7848", State: roster.Voter}}})
	n.ok(command.ServiceCreate{Key: key("announced"), Ephemeral: true})
	old := publish("e1", 7000, 7001)
	old.Sequence, old.Specs[0].InstanceID, old.Specs[1].IP = 1, "mine-1", "[::1]"
	n.ok(old)
	for _, s := range old.Specs {
		n.ok(by(alice, command.Patch{
			Key: s.In(old.Service), Weight: new(2.5), Enabled: new(false), Healthy: new(false), App: new(""),
			Metadata: &registry.Metadata{{Key: "canary", Value: "yes"}},
		}))
	}
	n.ok(command.MetadataBatch{
		Service: old.Service, Delete: true, Metadata: registry.Metadata{{Key: "version"}},
		Targets: []registry.Target{{Address: old.Specs[0].Address, Ephemeral: true}},
	})
	n.closeSession("e1") // both edits are retained
	next := publish("e2", 7000)
	next.Sequence, next.Specs[0].InstanceID = 3, "mine-1"
	n.ok(next)
	n.ok(command.SessionPublish{
		Session: session("e3"), Service: next.Service, Sequence: 2, Withdrawn: []registry.Address{next.Specs[0].Address},
	})
	n.ok(register("orders", "10.0.0.1", 7002))
	n.ok(publish("e4", 7002))
	n.ok(command.HeartbeatRenew{Key: spec("10.0.0.1", 7002).In(key("orders"))})
	n.ok(register("late", "[::2]", 1))
	n.ok(command.Deregister{Key: spec("[::2]", 1).In(key("late")), ByClient: true})
	return n
}

func atClaims(t *testing.T) *node {
	n := newNode(t)
	n.ok(command.FeatureLevel{Level: command.LevelClaims})
	return n
}

func TestBrackets_NeedTheFeatureLevel(t *testing.T) {
	published := publish("c1", 80)
	published.Specs[0].IP = "[::1]"
	overridden := command.OverrideSet{Override: registry.Override{Key: spec("[::1]", 80).In(key("a")), Enabled: new(false)}}
	for _, c := range []command.Command{register("a", "[::1]", 80), published, overridden} {
		n := newNode(t)
		n.ok(command.FeatureLevel{Level: command.LevelClaims - 1})
		if err := n.refused(c, registry.ErrInvalid); !strings.Contains(err.Error(), "feature level 5") {
			t.Errorf("%T is refused with %v", c, err)
		}
		n.ok(command.FeatureLevel{Level: command.LevelClaims})
		n.ok(c)
	}
	n := atClaims(t)
	for _, ip := range []string{"[10.0.0.1]", "[host]", "[]", "[::1", "::1]", "[[::1]]", "[::1]:80"} {
		n.refused(register("a", ip, 80), registry.ErrInvalid)
	}
}

func TestInstanceID_IsTheClientsOwnAndSurvivesAPut(t *testing.T) {
	n := atClaims(t)
	c := register("a", "10.0.0.1", 80)
	c.Spec.Ephemeral, c.Spec.InstanceID = false, "mine-1"
	n.ok(c)
	c.Spec.InstanceID, c.Spec.Weight, c.Named = "", 5, command.FieldAddress|command.FieldWeight
	n.ok(c)
	if in := n.Instance(c.Spec.In(c.Service)); in.ID(c.Service) != "mine-1" || in.Weight != 5 {
		t.Errorf("id %q, weight %v", in.ID(c.Service), in.Weight)
	}
}

func TestEdit_TakesFullMetadataBesideTheClientsAndIsBounded(t *testing.T) {
	n := atClaims(t)
	full := func(key string) registry.Metadata {
		return registry.Metadata{{Key: key, Value: strings.Repeat("x", registry.MaxMetadata-len(key))}}
	}
	c := publish("c1", 80)
	c.Specs[0].Metadata = full("own")
	n.ok(c)
	k := c.Specs[0].In(c.Service)
	n.ok(command.Patch{Key: k, Metadata: new(full("edited"))})
	if got := n.Instance(k).Metadata; !got.Equal(full("edited").Merge(full("own"))) || len(n.Inspector().Overrides()) > 0 {
		t.Errorf("%d keys, %d overrides", len(got), len(n.Inspector().Overrides()))
	}
	n.refused(command.Patch{Key: k, Metadata: new(full("more"))}, registry.ErrInvalid)
	n.refused(command.MetadataBatch{Service: k.Service, Metadata: full("more")}, registry.ErrInvalid)
}

// Below the level, the newest form of a command acts as the form that older members know.
func TestClaims_BelowTheirLevelTheOldRulesHold(t *testing.T) {
	older, newer := newNode(t), newNode(t)
	published, put := publish("c1", 80), register("", "10.0.0.1", 80)
	put.Service, put.Spec.Address = published.Service, published.Specs[0].Address
	k := put.Spec.In(put.Service)
	numbered, named := publish("c1", 80), put
	numbered.Sequence, numbered.Batch, numbered.Specs[0].InstanceID, named.Named = 1, true, "mine-1", command.AllFields
	for _, pair := range [][2]command.Command{
		{command.FeatureLevel{Level: command.LevelClaims - 1}, command.FeatureLevel{Level: command.LevelClaims - 1}},
		{published, numbered},
		{command.Patch{Key: k, Weight: new(3.0)}, command.Patch{Key: k, Weight: new(3.0), Named: command.FieldAddress}},
		{put, named},
		{command.Deregister{Key: k}, command.Deregister{Key: k, ByClient: true, ClientIP: "10.0.0.9"}},
		{command.ServiceCreate{Key: key("b")}, command.ServiceCreate{Key: key("b"), Ephemeral: true}},
	} {
		older.ok(pair[0])
		newer.ok(pair[1])
		if got, want := contents(t, newer.FSM), contents(t, older.FSM); got != want {
			t.Fatalf("after %+v:\n%s\nwant\n%s", pair[1], got, want)
		}
	}
}

func TestServiceSettings_ThatOnlyMakeItManualAreAChangeButProtectNothing(t *testing.T) {
	for _, c := range []command.Command{
		command.ServiceUpdate{Key: key("a")},
		command.ClusterUpdate{Key: key("a"), Cluster: registry.NewCluster(registry.DefaultCluster)},
	} {
		n := atClaims(t)
		unhealthy := register("a", "10.0.0.1", 80)
		unhealthy.Spec.Healthy = false
		n.ok(unhealthy)
		before := n.Service(key("a"))
		n.ok(c)
		after := n.Service(key("a"))
		if registry.SelectV2(after, registry.Query{}).Protected || after.Stamp <= before.Stamp {
			t.Errorf("%T: the list is protected, or has stamp %d, the one before %d", c, after.Stamp, before.Stamp)
		}
		if n.ok(c).Changed {
			t.Errorf("%T changes something when it is repeated", c)
		}
	}
}

func TestPublish_IsRefusedAfterItsDeadline(t *testing.T) {
	n := atClaims(t)
	c := publish("c1", 80)
	c.Deadline = n.time
	n.refused(c, registry.ErrTimeout)
	c.Deadline = n.time + second
	n.ok(c)
	n.wantShown("80:c1:c1")
}

package fsm

import (
	"testing"

	"github.com/rollcall-io/rollcall/internal/config/dependents"
	"github.com/rollcall-io/rollcall/internal/protocol/tag"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/traffic/fallback"
	"github.com/rollcall-io/rollcall/internal/traffic/standing"
)

// taggedChange has two writes to one thing, and reads its tag.
type taggedChange struct {
	name         string
	theirs, mine command.Command
	read         func(*node) uint64
}

func taggedSetup() []command.Command {
	const hash = "$2a$04$aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa"
	return []command.Command{
		command.FeatureLevel{Level: command.LevelTags},
		register("a", "10.0.0.1", 80),
		command.ServiceCreate{Key: key("empty")},
		command.NamespaceCreate{Namespace: registry.Namespace{ID: "old", Name: "old"}},
		command.AuthInit{Key: "a-signing-key-of-at-least-32-bytes", Admin: account.User{Name: "admin", Hash: hash}},
		command.UserCreate{User: account.User{Name: "ann", Hash: hash}},
		command.RoleAdd{Binding: account.RoleBinding{Role: "team", User: "ann"}},
	}
}

// taggedChanges follow taggedSetup. log-v28-tags.txt holds them, each with its outdated and its present tag.
func taggedChanges() []taggedChange {
	threshold := func(name string, share float64) command.Command {
		return command.ServiceUpdate{Key: key(name), Spec: registry.ServiceSpec{ProtectThreshold: share}}
	}
	checker := func(kind string) command.Command {
		cluster := registry.NewCluster("DEFAULT")
		cluster.Checker.Type = kind
		return command.ClusterUpdate{Key: key("a"), Cluster: cluster}
	}
	quota := func(n int64) command.Command {
		return command.QuotaSet{Quota: registry.Quota{Namespace: "dev", Limit: registry.Amount{Services: n}}}
	}
	dev := fallback.Scope{Namespace: "dev"}
	source := func(id string) command.Command {
		return fallback.Rule{Scope: dev, Sources: []fallback.Scope{{Namespace: id}}}
	}
	zone := standing.Selector{Namespace: "dev", Terms: []string{"metadata.zone=a"}}
	drain := func(reason string) command.Command {
		return standing.Change{Rule: standing.Rule{Selector: zone, Reason: reason}}
	}
	named := func(name string) registry.Namespace { return registry.Namespace{ID: "dev", Name: name} }
	const otherHash = "$2a$04$bbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbb"
	permission := account.Permission{Role: "team", Resource: "old:*:*", Action: "r"}
	return []taggedChange{
		{"settings", threshold("a", 0.6), threshold("a", 0.1), func(n *node) uint64 { return tag.Service(n.Service(key("a"))) }},
		{"deletion of a service", threshold("empty", 0.6), command.ServiceDelete{Key: key("empty")},
			func(n *node) uint64 { return tag.Service(n.Service(key("empty"))) }},
		{"minimum", command.ServiceMinimum{Key: key("a"), MinInstances: new(0)}, command.ServiceMinimum{Key: key("a"), MinInstances: new(2)},
			func(n *node) uint64 { return tag.Minimum(n.Service(key("a")).MinInstances) }},
		{"checker", checker(registry.CheckNone), checker(registry.CheckMySQL),
			func(n *node) uint64 { return tag.Cluster(n.Service(key("a")).Clusters[0]) }},
		{"namespace", command.NamespaceCreate{Namespace: named("theirs")}, command.NamespaceUpdate{Namespace: named("mine")},
			func(n *node) uint64 { return tag.Namespace(n.state.Namespaces["dev"]) }},
		{"quota", quota(5), quota(7), func(n *node) uint64 { return tag.Quota(n.Quotas().Get("dev")) }},
		{"switch", command.SwitchSet{Entry: "healthCheckTimes", Value: "5"}, command.SwitchSet{Entry: "healthCheckTimes", Value: "7"},
			func(n *node) uint64 { return tag.Switch(n.Switches(), "healthCheckTimes") }},
		{"fallback", source("theirs"), source("mine"), func(n *node) uint64 { return tag.Fallback(n.Inspector().Fallbacks().Get(dev)) }},
		{"standing drain", drain("theirs"), drain("mine"),
			func(n *node) uint64 { return tag.StandingDrain(n.Inspector().StandingDrains().Get(&zone)) }},
		{"deletion of a namespace", command.PermissionAdd{Permission: permission}, command.NamespaceDelete{ID: "old", Confirmed: true},
			func(n *node) uint64 {
				return tag.Deletion(n.state.Namespaces["old"], dependents.Of("old", n.Configs(), n.Accounts(), n.state.Fallbacks))
			}},
		{"user", command.UserUpdate{User: account.User{Name: "ann", Hash: otherHash}}, command.UserDelete{Name: "ann"},
			func(n *node) uint64 { return tag.User(n.Accounts(), "ann") }},
	}
}

func TestTags_AChangeNeedsThePresentOne(t *testing.T) {
	n := newNode(t)
	n.all(taggedSetup()...)
	for _, c := range taggedChanges() {
		outdated := c.read(n)
		n.ok(c.theirs)
		n.refused(command.IfRevision(c.mine, outdated), registry.ErrGuardFailed)
		if !n.ok(command.IfRevision(c.mine, c.read(n))).Changed {
			t.Errorf("%s: nothing has changed", c.name)
		}
	}
}

func TestTags_SeeTheEarlierCommandsOfTheirEntry(t *testing.T) {
	for i, c := range taggedChanges() {
		n := newNode(t)
		n.all(taggedSetup()...)
		results := n.Apply(n.entry(c.theirs, command.IfRevision(c.mine, c.read(n)))).([]command.Result)
		if err := results[1].Err; err == nil || !err.Is(registry.ErrGuardFailed) {
			t.Errorf("%d, %s: %v", i, c.name, err)
		}
	}
}

func TestTags_InstancesLeaveThatOfTheirService(t *testing.T) {
	n := newNode(t)
	n.all(taggedSetup()...)
	read := tag.Service(n.Service(key("a")))
	n.ok(register("a", "10.0.0.2", 80))
	n.ok(command.IfRevision(command.ServiceUpdate{Key: key("a")}, read))
}

func TestLevels_Tags(t *testing.T) {
	fromLevel(t, command.LevelTags, "a service's condition can be a tag", func(n *node) bool {
		n.ok(register("a", "10.0.0.1", 80))
		return n.do(command.IfRevision(command.ServiceUpdate{Key: key("a")}, tag.Service(n.Service(key("a"))))).Err == nil
	})
	fromLevel(t, command.LevelTags, "a namespace takes a condition", func(n *node) bool {
		return n.do(command.IfRevision(command.NamespaceCreate{Namespace: registry.Namespace{ID: "dev"}}, 0)).Err == nil
	})
}

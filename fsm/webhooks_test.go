package fsm

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/hashicorp/raft"
	"pgregory.net/rapid"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/webhook/outbox"
)

var subscribeAll = outbox.Subscribe{Name: "all", Filter: outbox.Filter{Kinds: outbox.AllKinds}}

// richWebhooks is richPeople with every kind of record of the outbox.
func richWebhooks(t testing.TB) *node {
	n := richPeople(t)
	n.time -= 2 * second // so that the marks of richRestore have not expired
	for _, entry := range [][]command.Command{
		{subscribeAll, outbox.Subscribe{Name: "dev", Filter: outbox.Filter{Kinds: outbox.KindsNamed("config"), Namespaces: []string{"dev"}}},
			outbox.Sighting{Member: "n3", Presence: outbox.Silent}, writeOf(putConfig("hooked", "1")), register("gone", "10.0.0.9", 1)},
		{command.Deregister{Key: spec("10.0.0.9", 1).In(key("gone"))}, outbox.Advance{Name: "all", Progress: outbox.Progress{Position: 1, Delivered: 1}}},
	} {
		for _, result := range n.Apply(n.entry(entry...)).([]command.Result) {
			if result.Err != nil {
				t.Fatal(result.Err)
			}
		}
	}
	return n
}

// withWebhookCommands puts one of them anywhere among the commands of an entry.
func withWebhookCommands(t *rapid.T, f *FSM, commands []command.Command) []command.Command {
	name := rapid.SampledFrom([]string{"a", "b"}).Draw(t, "webhook")
	var c command.Command
	switch rapid.IntRange(0, 4).Draw(t, "about webhooks") {
	case 0, 1:
		kinds := []outbox.Kinds{outbox.AllKinds, outbox.AllKinds, outbox.KindsNamed("config"), 0}
		c = outbox.Subscribe{Name: name, Filter: outbox.Filter{Kinds: rapid.SampledFrom(kinds).Draw(t, "kinds")}}
	case 2:
		c = outbox.Sighting{Member: name, Presence: outbox.Presence(rapid.IntRange(0, 2).Draw(t, "presence"))}
	case 3:
		b := backlog(f, name)
		if n := rapid.IntRange(0, len(b.Events)).Draw(t, "delivered"); n > 0 {
			b.Position, b.Delivered = b.Events[n-1].Seq, b.Delivered+uint64(n)
		}
		c = outbox.Advance{Name: name, Progress: b.Progress}
	default:
		return commands
	}
	return slices.Insert(commands, rapid.IntRange(0, len(commands)).Draw(t, "place"), c)
}

func backlog(f *FSM, name string) (b outbox.Backlog) {
	f.ReadOutbox(func(o *outbox.Outbox) { b, _ = o.Backlog(name, outbox.MaxEvents) })
	return b
}

func hookedNode(t *testing.T) *node {
	n := newNode(t)
	n.all(command.FeatureLevel{Level: command.LevelWebhooks}, subscribeAll)
	return n
}

// wantAnnounced applies one entry, and compares the events that it adds.
func (n *node) wantAnnounced(want string, commands ...command.Command) {
	n.tb.Helper()
	before := len(backlog(n.FSM, "all").Events)
	for _, result := range n.Apply(n.entry(commands...)).([]command.Result) {
		if result.Err != nil {
			n.tb.Fatal(result.Err)
		}
	}
	var got []string
	for _, e := range backlog(n.FSM, "all").Events[before:] {
		got = append(got, strings.Join(strings.Fields(fmt.Sprintln(e.Kind, e.Name, e.Gray, e.User, e.Reason, e.Cause)), " "))
	}
	if text := strings.Join(got, "; "); text != want {
		n.tb.Errorf("events %q, want %q", text, want)
	}
	if _, d := n.Digest(); d != recount(n.tb, n.FSM) {
		n.tb.Error("the digest is not that of the records")
	}
}

func TestOutbox_IsEmptyBelowItsLevelAndWithoutWebhooks(t *testing.T) {
	n := newNode(t)
	n.ok(command.FeatureLevel{Level: command.LevelWebhooks - 1})
	n.refused(subscribeAll, registry.ErrUnsupported)
	happen := []command.Command{register("orders", "10.0.0.1", 80), drain(80, 0), writeOf(putConfig("a", "1")),
		outbox.Sighting{Member: "n2", Presence: outbox.Silent}, command.Deregister{Key: ordersAt(80)}}
	n.ok(command.FeatureLevel{Level: command.LevelWebhooks})
	n.all(happen...)
	if records := n.state.Outbox.Records(); records != nil {
		t.Errorf("without a webhook: %s", asJSON(t, records))
	}
	n.ok(subscribeAll)
	n.all(happen...)
	n.ok(outbox.Subscribe{Name: "all"})
	if _, d := n.Digest(); n.state.Outbox.Records() != nil || d != recount(t, n.FSM) {
		t.Error("the last webhook has left something")
	}
}

func TestOutbox_ServicesAreJudgedAsConsumersSeeThem(t *testing.T) {
	n, alice := hookedNode(t), registry.Origin{User: "alice"}
	leave := func(port uint16) command.Command { return command.Deregister{Key: ordersAt(port)} }
	join := func(port uint16) command.Command { return register("orders", "10.0.0.1", port) }
	n.wantAnnounced("", join(1), join(2))
	n.wantAnnounced("", leave(1))
	n.wantAnnounced("", leave(2), join(3))
	n.wantAnnounced("service.down orders deregistered", leave(3))
	n.wantAnnounced("", join(4), leave(4))
	n.wantAnnounced("", command.ServiceDelete{Key: key("orders")})
	n.wantAnnounced("service.up orders", join(5))

	d := drain(5, 0)
	d.Override.Reason = "deploy"
	n.wantAnnounced("instance.drained orders alice deploy; service.down orders disabled", by(alice, d))
	n.wantAnnounced("", join(5))
	n.wantAnnounced("instance.undrained orders alice; service.up orders", by(alice, command.OverrideClear{Key: ordersAt(5)}))

	weightless, sick := register("orders", "10.0.0.1", 5), register("orders", "10.0.0.1", 5)
	weightless.Spec.Weight, sick.Spec.Healthy = 0, false
	n.wantAnnounced("service.down orders disabled", weightless)
	n.wantAnnounced("service.up orders", join(5))
	n.wantAnnounced("service.down orders unhealthy", sick)
	n.wantAnnounced("", leave(5))
}

// Apply only counts changes. Here each service is looked at anew after each entry.
func TestOutbox_ServiceEventsAgreeWithTheLists(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		f, s := New(Options{}), newScript(t)
		defer f.Close()
		f.ApplyBatch([]*raft.Log{s.entry(command.FeatureLevel{Level: Level}, outbox.Subscribe{Name: "s", Filter: outbox.Filter{Kinds: outbox.KindsNamed("service")}})})
		served, down, seen := map[string]bool{}, map[string]bool{}, 0
		for range rapid.IntRange(1, 60).Draw(rt, "entries") {
			var commands []command.Command
			for range rapid.IntRange(1, 3).Draw(rt, "commands") {
				commands = append(commands, genEnvelope(rt, genCommand(rt, f, s), s))
			}
			f.Apply(s.entry(commands...))
			serving, want, got := servingServices(f), []string{}, []string{}
			for name := range served {
				if !serving[name] {
					want, down[name] = append(want, "service.down "+name), true
				}
			}
			for name := range serving {
				if down[name] {
					want, down[name] = append(want, "service.up "+name), false
				}
			}
			events := backlog(f, "s").Events
			for _, e := range events[seen:] {
				got = append(got, fmt.Sprint(e.Kind, " ", e.Namespace, "/", e.Group, "/", e.Name))
			}
			slices.Sort(want)
			if slices.Sort(got); !slices.Equal(got, want) {
				rt.Fatalf("events %q, want %q", got, want)
			}
			served, seen = serving, len(events)
		}
	})
}

func servingServices(f *FSM) map[string]bool {
	serving := map[string]bool{}
	for _, namespace := range f.NamespaceIDs() {
		for _, svc := range f.Services(namespace) {
			for _, in := range svc.Instances() {
				if in.Healthy && in.Enabled && in.Weight > 0 {
					serving[namespace+"/"+svc.Key.Group()+"/"+svc.Key.FullName()] = true
				}
			}
		}
	}
	return serving
}

func TestOutbox_ConfigurationsNameWhoAndWhyButNoContent(t *testing.T) {
	n := hookedNode(t)
	write := func(ops ...config.Op) config.Write {
		return config.Write{Author: registry.Origin{User: "bob"}, Reason: "why", Ops: ops}
	}
	gray, back := putConfig("a", "hunter3"), putConfig("a", "hunter4")
	gray.Gray, back.Cause = config.Beta("10.0.0.1"), config.Cause{Kind: config.RolledBack, From: 1}
	n.wantAnnounced("config.changed a bob why; config.changed b bob why", write(putConfig("a", "hunter2"), putConfig("b", "hunter2")))
	if e := backlog(n.FSM, "all").Events[0]; e.Revision != n.Configs().Get(configKey("a")).Formal.Revision {
		t.Errorf("revision %d", e.Revision)
	}
	n.wantAnnounced("", write(putConfig("a", "hunter2"), deleteConfig("absent")))
	n.wantAnnounced("config.changed a beta bob why", write(gray))
	n.wantAnnounced("config.changed a bob why rolled_back", write(back))
	n.wantAnnounced("config.deleted a beta bob why; config.deleted a bob why", write(deleteConfig("a")))
	n.wantAnnounced("config.deleted b bob why", write(config.Op{Action: config.Purge, Key: configKey("a")}, config.Op{Action: config.Purge, Key: configKey("b")}))
	if stored := asJSON(t, n.state.Outbox.Records()); strings.Contains(stored, "hunter") {
		t.Errorf("a content is in %s", stored)
	}
}

func TestOutbox_ARestoreKeepsItAndIsAnnounced(t *testing.T) {
	n := hookedNode(t)
	n.all(register("orders", "10.0.0.1", 80), outbox.Subscribe{Name: "removed", Filter: subscribeAll.Filter})
	file := save(t, n.FSM)
	n.all(outbox.Subscribe{Name: "removed"}, command.Deregister{Key: ordersAt(80)}, register("newer", "10.0.0.2", 80))
	n.wantAnnounced("backup.restored; service.down newer restored; service.up orders restored", restoreSteps("r", file, false)...)
	events := backlog(n.FSM, "all").Events
	if len(n.state.Outbox.Hooks()) != 1 || events[1].Seq != events[0].Seq+1 || events[1].Index <= events[0].Index {
		t.Errorf("after the restore: %s", asJSON(t, n.state.Outbox.Records()))
	}
}

func TestWebhooks_ANamespaceDeletionWithinAnEntryMakesNoOutage(t *testing.T) {
	n := newNode(t)
	n.ok(command.FeatureLevel{Level: command.LevelWebhooks})
	n.ok(command.NamespaceCreate{Namespace: registry.Namespace{ID: "empty", Name: "empty"}})
	n.ok(subscribeAll)
	n.ok(register("orders", "10.0.0.1", 1))
	n.Apply(n.entry(command.Deregister{Key: spec("10.0.0.1", 1).In(key("orders"))}, command.NamespaceDelete{ID: "empty"}, register("orders", "10.0.0.2", 1)))
	if events := backlog(n.FSM, "all").Events; len(events) > 0 {
		t.Errorf("%+v", events[0])
	}
}

func TestOutbox_AnEventThatIsPassedWithoutADeliveryCountsAsSkipped(t *testing.T) {
	for level, want := range map[uint32]uint64{command.LevelOutages - 1: 0, command.LevelOutages: 1} {
		n := newNode(t)
		for _, c := range []command.Command{
			command.FeatureLevel{Level: level}, subscribeAll, register("orders", "10.0.0.1", 80), depart("orders", 80), register("orders", "10.0.0.1", 80),
			outbox.Advance{Name: "all", Progress: outbox.Progress{Position: 1}},
		} {
			n.Apply(n.entry(c))
		}
		if b := backlog(n.FSM, "all"); b.Skipped != want || b.Delivered != 0 || len(b.Events) != 1 {
			t.Errorf("level %d: %+v", level, b)
		}
	}
}

package fsm

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/traffic/standing"
)

// keepingLive makes the steps of a restore keep what running clients have registered.
func keepingLive(steps []command.Command) []command.Command {
	last := steps[len(steps)-1].(command.RestoreSwitch)
	last.KeepLive = true
	return append(slices.Clone(steps[:len(steps)-1]), last)
}

// richHold is richConfigs under the hold.
func richHold(t testing.TB) *node {
	n := richConfigs(t)
	n.time -= second // so that the marks of richRestore have not expired
	n.Apply(n.entry(command.FeatureLevel{Level: command.LevelLiveClients}, config.HoldChange{}))
	return n
}

func clusterNamed(t *testing.T, id string) *node {
	n := newNode(t)
	n.all(command.ClusterInit{ClusterID: id}, command.FeatureLevel{Level: Level})
	return n
}

// restoreLive restores a file, and checks that a snapshot of the result loads as the same state.
func (n *node) restoreLive(file []byte) {
	n.tb.Helper()
	n.all(keepingLive(restoreSteps(fmt.Sprint("live", n.index), file, false))...) // no id of withRestoreSteps
	loaded := newFSM(n.tb, Options{})
	load(n.tb, loaded, save(n.tb, n.FSM))
	if got, want := contents(n.tb, loaded), contents(n.tb, n.FSM); got != want {
		n.tb.Fatalf("loaded\n%s\nwant\n%s", got, want)
	}
	if got, want := n.Meter().Summary().Bytes, loaded.Meter().Summary().Bytes; got != want {
		n.tb.Fatalf("the state counts as %d bytes, and loaded as %d", got, want)
	}
}

func (n *node) wantListed(service string, want ...string) {
	n.tb.Helper()
	var got []string
	if svc := n.Service(key(service)); svc != nil {
		for _, in := range svc.Instances() {
			got = append(got, in.IP)
		}
	}
	if !slices.Equal(got, want) {
		n.tb.Errorf("%s lists %v, want %v", service, got, want)
	}
}

func claimOf(session, service, ip string) command.SessionPublish {
	return command.SessionPublish{
		Session: registry.SessionInfo{ID: session, Node: "n1", Epoch: 1, ClientIP: session}, Service: key(service), Specs: []registry.Spec{spec(ip, 80)},
	}
}

func changed(c command.Register, change func(*registry.Spec)) command.Register {
	change(&c.Spec)
	return c
}

func persistent(s *registry.Spec) { s.Ephemeral = false }

func leave(service, ip string) command.Deregister {
	return command.Deregister{Key: spec(ip, 80).In(key(service))}
}

func TestKeepLive_NeedsItsLevel(t *testing.T) {
	n, steps := atConfigs(t), keepingLive(restoreSteps("r", fixture(t, 4), false))
	n.all(steps[:3]...)
	n.refused(steps[3], registry.ErrUnsupported)
	n.refused(config.HoldChange{}, registry.ErrUnsupported)
}

func TestKeepLive_AddsInstancesOnlyWhereNoneIsHealthy(t *testing.T) {
	source := clusterNamed(t, "own")
	source.all(register("served", "127.0.1.1", 80), changed(register("served", "127.0.1.2", 80), persistent),
		changed(register("served", "127.0.2.1", 80), persistent), register("sick", "127.0.1.3", 80),
		register("empty", "127.0.1.4", 80), claimOf("old", "empty", "127.0.1.5"), claimOf("old", "served", "127.0.1.6"))
	for id, empty := range map[string][]string{"own": {"127.0.1.4"}, "other": {"127.0.1.4", "127.0.1.5"}} {
		n, book := clusterNamed(t, id), newLeaseBook()
		n.ObserveLeases(book)
		n.all(register("served", "127.0.2.1", 80), changed(register("served", "127.0.2.2", 80), persistent),
			changed(register("sick", "127.0.2.3", 80), func(s *registry.Spec) { s.Healthy = false }),
			claimOf("new", "later", "127.0.2.4"), changed(register("manual", "127.0.2.5", 80), persistent),
			register("empty", "127.0.1.4", 80), leave("empty", "127.0.1.4"))
		n.restoreLive(save(t, source.FSM))

		n.wantListed("served", "127.0.1.2", "127.0.2.1")
		n.wantListed("sick", "127.0.1.3", "127.0.2.3")
		n.wantListed("empty", empty...)
		n.wantListed("later", "127.0.2.4")
		n.wantListed("manual")
		if book.resets != 0 || len(book.leases) != 4 || n.state.Leases.InUse() != 4 {
			t.Errorf("%s: the leader's leases had %d resets and are %v", id, book.resets, book.leases)
		}
		n.closeSession("new")
		n.wantListed("later")
	}
}

func TestKeepLive_ARunningInstanceHasItsOwnOverrideOrNone(t *testing.T) {
	n := clusterNamed(t, "own")
	at := func(ip string) registry.InstanceKey { return spec(ip, 80).In(key("orders")) }
	drain := func(ip string) command.Command {
		return command.OverrideSet{Override: registry.Override{Key: at(ip), Enabled: new(false)}}
	}
	n.all(register("orders", "127.0.1.1", 80), register("orders", "127.0.1.2", 80), claimOf("c", "orders", "127.0.1.3"), drain("127.0.1.1"), drain("127.0.1.8"))
	file := save(t, n.FSM)
	n.all(command.OverrideClear{Key: at("127.0.1.1")}, command.OverrideClear{Key: at("127.0.1.8")}, drain("127.0.1.2"), drain("127.0.1.9"),
		command.Patch{Key: at("127.0.1.3"), Weight: new(5.0), Named: command.FieldAddress | command.FieldWeight})
	n.restoreLive(file)

	for ip, want := range map[string]bool{"127.0.1.1": false, "127.0.1.2": true, "127.0.1.8": false, "127.0.1.9": true} {
		if got := n.Inspector().Override(at(ip)) != nil; got != want {
			t.Errorf("whether %s is drained is %t", ip, got)
		}
	}
	if in := n.Service(key("orders")).Instances(); !in[0].Enabled || in[1].Enabled || in[2].Weight != 5 || in[2].Edit() == nil {
		t.Errorf("consumers see %s", asJSON(t, in))
	}
}

func TestKeepLive_SnowflakeIDsStayDistinct(t *testing.T) {
	numbered := func(s *registry.Spec) {
		s.Metadata, s.Healthy = registry.Metadata{{Key: registry.KeyIDGenerator, Value: "snowflake"}}, false
	}
	source, n := clusterNamed(t, "a"), clusterNamed(t, "b")
	source.all(changed(register("s", "127.0.1.1", 80), numbered), changed(register("s", "127.0.1.2", 80), numbered))
	n.ok(changed(register("s", "127.0.1.3", 80), numbered))
	n.restoreLive(save(t, source.FSM))
	if in := n.Service(key("s")).Instances(); in[0].SnowflakeID != 3 || in[1].SnowflakeID != 2 || in[2].SnowflakeID != 1 {
		t.Errorf("the instances are %s", asJSON(t, in))
	}
}

func putMapping(name, content string) config.Write {
	return writeOf(config.Op{Action: config.Put, Key: config.NewKey("dev", "mapping", name), Value: config.Value{Content: content}})
}

// Both clusters have given out the same revisions.
func TestKeepLive_MappingsStay(t *testing.T) {
	source := clusterNamed(t, "own")
	source.all(writeOf(putConfig("db", "saved")), putMapping("Both", "a,b"), putMapping("Saved", "s"), putMapping("Text", "x: 1"))
	for id, both := range map[string]string{"own": "Both=c,a", "other": "Both=c,a,b"} {
		n := clusterNamed(t, id)
		n.all(putMapping("New", "n"), putMapping("Both", "c,a"), writeOf(putConfig("newer", "x")), putMapping("Text", "x: 2"))
		n.restoreLive(save(t, source.FSM))
		wantConfigs(t, n, both, "New=n", "Saved=s", "Text=x: 2", "db=saved")
	}
}

func TestHold_EndsWithARestoreOrForGood(t *testing.T) {
	n := clusterNamed(t, "own")
	want := func(hold config.Hold, unused bool) {
		t.Helper()
		if v := n.Configs(); v.Hold != hold || v.Unused != unused {
			t.Fatalf("hold %d, unused %t; want %d, %t", v.Hold, v.Unused, hold, unused)
		}
	}
	empty := save(t, n.FSM)
	n.restoreLive(empty)
	want(config.HoldUnset, true)
	n.all(writeOf(putConfig("overtakes", "x")), config.HoldChange{}, writeOf(putConfig("other", "x")))
	want(config.HoldReads, false)
	underTheHold := save(t, n.FSM)
	for _, withoutConfigs := range [][]byte{fixture(t, command.LevelConfigs-1), empty} {
		n.restoreLive(withoutConfigs)
		want(config.HoldReads, false)
	}
	n.restoreLive(underTheHold)
	n.ok(config.HoldChange{})
	want(config.HoldReleased, false)

	n = clusterNamed(t, "own")
	n.all(config.HoldChange{}, config.HoldChange{Release: true}, config.HoldChange{})
	want(config.HoldReleased, true)
}

func TestKeepLive_AddsNoInstanceBeyondTheLimitOfAService(t *testing.T) {
	fill := func(n *node, ip string, count int) {
		var all []command.Command
		for port := range count {
			all = append(all, changed(register("s", ip, uint16(port+1)), func(s *registry.Spec) { s.Healthy = false }))
		}
		for entry := range slices.Chunk(all, 256) {
			n.Apply(n.entry(entry...))
		}
	}
	source, n := clusterNamed(t, "own"), clusterNamed(t, "own")
	fill(source, "127.0.1.1", 3)
	source.ok(changed(register("s", "127.0.1.2", 80), persistent))
	fill(n, "127.0.2.1", registry.MaxInstances-2)
	n.all(keepingLive(restoreSteps("r", save(t, source.FSM), false))...)
	if svc := n.Service(key("s")); svc.Len() != registry.MaxInstances || svc.Instance(spec("127.0.1.2", 80).Address) == nil {
		t.Errorf("the service has %d instances, or lacks the persistent one", svc.Len())
	}
}

// clientsOf is what running clients have registered, as consumers and the leader see it.
func clientsOf(tb testing.TB, f *FSM) (all []string) {
	for _, namespace := range f.state.Reg.Namespaces() {
		for _, svc := range f.state.Reg.Services(namespace) {
			for _, in := range svc.Instances() {
				if in.Ephemeral {
					// Another cluster's backup brings its standing drains, which hold running clients too.
					all = append(all, fmt.Sprint(svc.Key, asJSON(tb, standing.Released(in)), f.state.Covered[in.In(svc.Key)]))
				}
			}
		}
	}
	for line := range strings.Lines(contents(tb, f)) {
		if strings.HasPrefix(line, "session ") || strings.HasPrefix(line, "mark ") {
			all = append(all, line)
		}
	}
	return all
}

func TestKeepLive_AnyBackupLeavesAnyClientAsItIs(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		source, n := New(Options{}), &node{New(Options{}), newScript(t)}
		defer source.Close()
		defer n.Close()
		genLog(rt, source, newScript(t))
		if rapid.Bool().Draw(rt, "foreign") {
			n.ok(command.ClusterInit{ClusterID: "another"})
		}
		genLog(rt, n.FSM, n.script)
		n.all(command.FeatureLevel{Level: Level})
		n.time = n.state.Globals.LastTime - 10*second // no mark ends during the restore
		before, captured := clientsOf(t, n.FSM), n.Capture()
		var first, again strings.Builder
		_ = captured.Write(&first)

		if source.state.FitsMirrors(n.state.Mirrors) == nil {
			n.restoreLive(save(t, source))
		} else {
			steps := keepingLive(restoreSteps("refused", save(t, source), false))
			n.all(steps[:len(steps)-1]...)
			if err := n.do(steps[len(steps)-1]).Err; err == nil {
				rt.Fatal("a backup has replaced a mirror")
			}
		}
		after := clientsOf(t, n.FSM)
		for _, line := range before {
			if !slices.Contains(after, line) {
				rt.Fatalf("lost %s, has %q", line, after)
			}
		}
		genLog(rt, n.FSM, n.script)
		recount(t, n.FSM)
		if _ = captured.Write(&again); again.String() != first.String() {
			rt.Fatal("the new state has changed what a snapshot of the old one shares")
		}
	})
}

package fsm

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/registry/notify"
)

// sessionNode is a node whose state allows sessions.
func sessionNode(tb testing.TB) *node {
	tb.Helper()
	n := newNode(tb)
	n.ok(command.FeatureLevel{Level: command.LevelSessions})
	return n
}

func session(id string) registry.SessionInfo {
	return registry.SessionInfo{ID: id, Node: "n1", Epoch: 7, ClientIP: "10.0.0.9", App: "shop", Agent: "test"}
}

// publish is a publish of a session in the service orders: of instances at 10.0.0.1 with
// the ports, whose metadata names the session.
func publish(id string, ports ...uint16) command.SessionPublish {
	c := command.SessionPublish{Session: session(id), Service: key("orders")}
	for _, port := range ports {
		s := spec("10.0.0.1", port)
		s.Metadata = registry.Metadata{{Key: "by", Value: id}}
		c.Specs = append(c.Specs, s)
	}
	return c
}

func (n *node) closeSession(id string) command.Result {
	n.tb.Helper()
	return n.ok(command.SessionClose{Items: []registry.SessionRef{{ID: id, Published: n.index}}})
}

// shown are the instances of the service orders, as port:owner:who published what is seen.
func (n *node) shown() string {
	svc := n.Service(key("orders"))
	if svc == nil {
		return ""
	}
	var list []string
	for _, in := range svc.Instances() {
		by, _ := in.Metadata.Get("by")
		list = append(list, fmt.Sprintf("%d:%s:%s", in.Port, in.Session, by))
	}
	return strings.Join(list, " ")
}

func (n *node) wantShown(want string) {
	n.tb.Helper()
	if got := n.shown(); got != want {
		n.tb.Fatalf("instances %q, want %q", got, want)
	}
}

func TestSession_LevelIsNeeded(t *testing.T) {
	n := newNode(t)
	n.refused(publish("c1", 80), registry.ErrUnsupported)
	n.refused(command.SessionClose{}, registry.ErrUnsupported)
	n.refused(command.SessionCloseEpochs{Node: "n1", Epoch: 9}, registry.ErrUnsupported)
	n.ok(command.FeatureLevel{Level: command.LevelSessions})
	n.ok(publish("c1", 80))
}

// A publish is the whole set of its service: what is missing in it goes.
func TestSession_PublishReplacesTheSet(t *testing.T) {
	n := sessionNode(t)
	n.ok(publish("c1", 1, 2, 3))
	n.wantShown("1:c1:c1 2:c1:c1 3:c1:c1")
	n.ok(publish("c1", 2, 4))
	n.wantShown("2:c1:c1 4:c1:c1")
	s, found := n.Session("c1")
	if !found || s.Published != n.index || len(s.Publication(key("orders"))) != 2 {
		t.Fatalf("session %+v, %t", s, found)
	}
	n.ok(publish("c1"))
	n.wantShown("")
	if _, found := n.Session("c1"); found || n.SessionCount() != 0 {
		t.Error("a session that publishes nothing is still there")
	}
	n.ok(publish("c1", 5)) // no mark was left
	n.wantShown("5:c1:c1")
}

// Trap: the end of the old connection comes after the new one's publish and deletes it.
func TestSession_LateCloseHarmsNobody(t *testing.T) {
	n := sessionNode(t)
	n.ok(publish("old", 80))
	n.ok(publish("new", 80))
	n.closeSession("old")
	n.wantShown("80:new:new")
	// A close that was made before the session's last publish.
	n.ok(publish("new", 80, 81))
	if r := n.ok(command.SessionClose{Items: []registry.SessionRef{{ID: "new", Published: n.index - 1}}}); r.Skipped != 1 {
		t.Errorf("%d skipped, want 1", r.Skipped)
	}
	n.wantShown("80:new:new 81:new:new")
}

// Trap: two connections publish one key; the later one leaves and the instance with it.
func TestSession_FormerOwnerReturns(t *testing.T) {
	n := sessionNode(t)
	n.ok(publish("c1", 80))
	n.ok(publish("c2", 80))
	n.ok(publish("c3", 80))
	n.wantShown("80:c3:c3")
	n.closeSession("c2")
	n.wantShown("80:c3:c3")
	n.ok(publish("c3"))
	n.wantShown("80:c1:c1")
	n.closeSession("c1")
	n.wantShown("")
}

// Beats are an owner like others: a session takes their lease, and gives it back anew.
func TestSession_BeatsAreAnOwner(t *testing.T) {
	n := sessionNode(t)
	book := newLeaseBook()
	defer n.ObserveLeases(book)()
	n.ok(register("orders", "10.0.0.1", 80))
	n.ok(publish("c1", 80))
	if len(book.leases) != 0 {
		t.Fatalf("leases %v of an instance that a session owns", book.leases)
	}
	n.wantShown("80:c1:c1")
	n.ok(command.Register{Service: key("orders"), Spec: spec("10.0.0.1", 80), FromBeat: true})
	n.wantShown("80:c1:c1")
	n.closeSession("c1")
	n.wantShown("80::")
	in := n.Instance(spec("10.0.0.1", 80).In(key("orders")))
	if in.Grant.Index != n.index || book.leases[in.Lease].Grant != in.Grant {
		t.Fatalf("grant %v, the observer knows %v; closed at %d", in.Grant, book.leases, n.index)
	}
	// A registration takes an instance from its session; the lease's end gives it back.
	n.ok(publish("c2", 80))
	n.ok(register("orders", "10.0.0.1", 80))
	n.wantShown("80::")
	in = n.Instance(spec("10.0.0.1", 80).In(key("orders")))
	n.ok(command.EvictBatch{Term: n.term, Items: []registry.LeaseRef{{Number: in.Lease, Grant: in.Grant}}})
	n.wantShown("80:c2:c2")
	if len(book.leases) != 0 || len(book.faults) > 0 {
		t.Errorf("leases %v, faults %v", book.leases, book.faults)
	}
}

func TestSession_MirrorDoesNotReturnWhenItsClientLeaves(t *testing.T) {
	for level, want := range map[uint32]string{command.LevelMirrors - 1: "80::", command.LevelMirrors: ""} {
		n, mirror := newNode(t), spec("10.0.0.1", 80)
		mirror.Metadata = registry.Metadata{{Key: registry.KeyMirror, Value: "nacos"}}
		n.ok(command.FeatureLevel{Level: level})
		n.ok(command.Register{Service: key("orders"), Spec: mirror})
		n.ok(publish("c1", 80))
		n.wantShown("80:c1:c1")
		n.closeSession("c1")
		n.wantShown(want)
	}
}

// An owner that says the same as the one before is no change that anybody sees.
func TestSession_SameDataIsNoChange(t *testing.T) {
	n := sessionNode(t)
	n.ok(register("orders", "10.0.0.1", 80))
	c := publish("c1", 80)
	c.Specs[0] = spec("10.0.0.1", 80)
	before := n.Service(key("orders")).Revision
	events := &eventBook{}
	n.ListenEvents(events)
	for _, step := range []func() command.Result{
		func() command.Result { return n.ok(c) },
		func() command.Result { return n.ok(c) },
		func() command.Result { return n.ok(register("orders", "10.0.0.1", 80)) },
		func() command.Result { return n.closeSession("c1") },
	} {
		if r := step(); r.Changed || n.Service(key("orders")).Revision != before {
			t.Fatalf("result %+v, revision %d", r, n.Service(key("orders")).Revision)
		}
	}
	if events.count != 0 {
		t.Errorf("%d events", events.count)
	}
}

// Deregistered by an operator, an instance is gone with all that wait for it, and the
// nodes of their connections are told, else they would publish it again.
func TestSession_DeregisterEndsAllOwners(t *testing.T) {
	n := sessionNode(t)
	book := &sessionBook{}
	defer n.ObserveSessions(book)()
	n.ok(register("orders", "10.0.0.1", 80))
	n.ok(publish("c1", 80, 81))
	n.ok(publish("c2", 80))
	n.ok(command.Deregister{Key: spec("10.0.0.1", 80).In(key("orders"))})
	n.wantShown("81:c1:c1")
	k := spec("10.0.0.1", 80).In(key("orders")).String()
	if want := []string{"lost c2 " + k, "lost c1 " + k}; !slices.Equal(book.told, want) {
		t.Errorf("told %q, want %q", book.told, want)
	}
	if s, _ := n.Session("c1"); len(s.Publication(key("orders"))) != 1 {
		t.Errorf("session %+v", s)
	}
	if _, found := n.Session("c2"); found {
		t.Error("c2 publishes nothing and is there")
	}
}

func TestSession_MaxCovered(t *testing.T) {
	n := sessionNode(t)
	book := &sessionBook{}
	defer n.ObserveSessions(book)()
	for i := range registry.MaxCovered + 2 {
		n.ok(publish(fmt.Sprintf("c%d", i), 80))
	}
	if len(book.told) != 1 || !strings.HasPrefix(book.told[0], "lost c0 ") {
		t.Fatalf("told %q, want that c0 lost its instance", book.told)
	}
	for i := registry.MaxCovered + 1; i > 0; i-- {
		n.wantShown(fmt.Sprintf("80:c%d:c%d", i, i))
		n.closeSession(fmt.Sprintf("c%d", i))
	}
	n.wantShown("")
}

// A publish that cannot be carried out whole is not carried out at all.
func TestSession_AllOrNothing(t *testing.T) {
	n := sessionNode(t)
	n.ok(publish("c1", 1, 2))
	persistent := register("orders", "10.0.0.1", 9)
	persistent.Spec.Ephemeral = false
	n.ok(persistent)
	n.refused(publish("c1", 3, 9), registry.ErrKindMismatch)
	bad := publish("c1", 3, 4)
	bad.Specs[1].Ephemeral = false
	n.refused(bad, registry.ErrInvalid)
	bad = publish("c1", 3, 4)
	bad.Specs[1].IP = ""
	n.refused(bad, registry.ErrInvalid)
	bad = publish("c1", 3)
	bad.Session.Node = "n2"
	if err := n.refused(bad, registry.ErrInvalid); err.Field != "node" || err.Value != "n2" {
		t.Errorf("refused with %+v", err)
	}
	bad = publish("c1", 3)
	bad.Session.App = strings.Repeat("x", registry.MaxSessionText+1)
	if err := n.refused(bad, registry.ErrInvalid); err.Field != "app" {
		t.Errorf("refused with %+v", err)
	}
	n.wantShown("1:c1:c1 2:c1:c1 9::")
}

// A service that is full takes a set that is no larger than the one it replaces.
func TestSession_RoomInTheService(t *testing.T) {
	if testing.Short() {
		t.Skip("takes over a second; scripts/test.sh --rest runs it")
	}
	n := sessionNode(t)
	all := make([]uint16, registry.MaxPublish)
	for i := range all {
		all[i] = uint16(i + 1)
	}
	if err := n.refused(publish("c4", append(all, 30_000)...), registry.ErrInvalid); err.Field != "instances" || err.Value != "10001" {
		t.Errorf("refused with %+v", err)
	}
	n.ok(publish("c1", all...))
	for i := range all {
		all[i] += registry.MaxPublish
	}
	n.ok(publish("c2", all...))
	n.refused(publish("c3", 30_000), registry.ErrTooManyInstances)
	for i := range all {
		all[i] += registry.MaxPublish
	}
	n.ok(publish("c2", all...))
}

func TestSession_ClosedMayNotPublish(t *testing.T) {
	n := sessionNode(t)
	book := &sessionBook{}
	defer n.ObserveSessions(book)()
	n.ok(publish("c1", 80))
	n.closeSession("c1")
	n.closeSession("c2") // whose first publish is still on its way
	n.refused(publish("c1", 80), registry.ErrSessionClosed)
	n.refused(publish("c2", 80), registry.ErrSessionClosed)
	if len(book.told) > 0 {
		t.Errorf("told %q of what the node asked for", book.told)
	}
	n.time += registry.SessionTombstone
	n.ok(publish("c1", 80))
	if marks := n.state.Closed.Len(); marks != 0 {
		t.Errorf("%d marks after their time", marks)
	}
}

func TestSession_ClosedByTheLeader(t *testing.T) {
	n := sessionNode(t)
	book, events := &sessionBook{}, &eventBook{}
	defer n.ObserveSessions(book)()
	n.ok(publish("c1", 80))
	n.ListenEvents(events)
	c := command.SessionClose{Term: n.term - 1, Items: []registry.SessionRef{{ID: "c1", Published: n.index}}, Lost: true}
	if r := n.ok(c); r.Skipped != 1 {
		t.Errorf("another term's: %+v", r)
	}
	c.Term = n.term
	n.ok(c)
	n.wantShown("")
	if want := []string{"closed c1"}; !slices.Equal(book.told, want) || events.last != notify.ReasonLost {
		t.Errorf("told %q, want %q; reason %s", book.told, want, events.last)
	}
}

// What the former starts of a node left is closed by one command, and a publish of theirs
// that was on its way all the while is refused.
func TestSession_CloseEpochs(t *testing.T) {
	n := sessionNode(t)
	book := &sessionBook{}
	defer n.ObserveSessions(book)()
	n.ok(publish("c1", 80))
	other, next := publish("d1", 81), publish("c2", 82)
	other.Session.Node, next.Session.Epoch = "n2", 8
	n.ok(other)
	n.ok(next)
	if got, want := fmt.Sprint(n.SessionNodes()), "[{n1 7 1} {n1 8 1} {n2 7 1}]"; got != want {
		t.Errorf("nodes %s, want %s", got, want)
	}
	n.ok(command.SessionCloseEpochs{Node: "n1", Epoch: 8})
	n.wantShown("81:d1:d1 82:c2:c2")
	if want := []string{"closed c1"}; !slices.Equal(book.told, want) {
		t.Errorf("told %q, want %q", book.told, want)
	}
	n.refused(publish("c3", 83), registry.ErrSessionClosed)
	next.Session.ID = "c4"
	n.ok(next)
	refs := n.SessionsOf("n1", 8, 1)
	if len(refs) != 1 || refs[0].ID != "c2" || len(n.SessionsOf("n1", 8, 0)) != 2 || len(n.SessionsOf("n1", 7, 0)) != 0 {
		t.Errorf("sessions %v", refs)
	}
}

// A patch stays with the owner; its next publish says what counts.
func TestSession_PatchKeepsTheOwner(t *testing.T) {
	n := sessionNode(t)
	n.ok(publish("c1", 80))
	weight := 5.0
	n.ok(command.Patch{Key: spec("10.0.0.1", 80).In(key("orders")), Weight: &weight})
	in := n.Instance(spec("10.0.0.1", 80).In(key("orders")))
	if in.Weight != 5 || in.Session != "c1" || in.Lease != 0 {
		t.Fatalf("patched %+v", in)
	}
	n.ok(publish("c1", 80))
	if in = n.Instance(in.Address.In(key("orders"))); in.Weight != 1 {
		t.Errorf("published again %+v", in)
	}
}

// genClaim draws what happens to two keys of one service.
func genClaim(t *rapid.T, n *node) command.Command {
	id := fmt.Sprintf("c%d", rapid.IntRange(1, 11).Draw(t, "session"))
	ports := rapid.SampledFrom([][]uint16{{1}, {2}, {1, 2}, {1}, nil}).Draw(t, "ports")
	k := spec("10.0.0.1", rapid.SampledFrom([]uint16{1, 1, 2}).Draw(t, "port")).In(key("orders"))
	switch rapid.IntRange(0, 11).Draw(t, "claim") {
	case 0:
		return command.SessionClose{Items: []registry.SessionRef{{ID: id, Published: n.index}}}
	case 1:
		return command.Register{Service: key("orders"), Spec: spec(k.IP, k.Port)}
	case 2:
		if in := n.Instance(k); in != nil && in.Lease != 0 {
			return command.EvictBatch{Term: n.term, Items: []registry.LeaseRef{{Number: in.Lease, Grant: in.Grant}}}
		}
	case 3:
		if rapid.IntRange(0, 3).Draw(t, "deregister") == 0 {
			return command.Deregister{Key: k}
		}
	}
	return publish(id, ports...)
}

// Whoever comes and goes in whatever order: the instance is that of the newest owner who
// has not left, and it is there exactly as long as one has not.
func TestSession_ClaimsLikeAList(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		n := &node{New(Options{}), newScript(t)}
		defer n.Close()
		m := newModel()
		m.level = command.LevelSessions
		n.ok(command.FeatureLevel{Level: command.LevelSessions})
		for range rapid.IntRange(10, 60).Draw(rt, "commands") {
			n.time += rapid.SampledFrom([]int64{0, 0, registry.SessionTombstone}).Draw(rt, "pause")
			c := genClaim(rt, n)
			m.index, m.term, m.now = n.index+1, n.term, n.time+second
			r, want := n.do(c), m.apply(c)
			if r.Changed != want.changed || (r.Err != nil) != (want.code != 0) {
				rt.Fatalf("%T %+v: %+v, want %+v", c, c, r, want)
			}
			if got, want := asModel(n.FSM, n.time).String(), m.String(); got != want {
				rt.Fatalf("after %T %+v:\n%s\nwant\n%s", c, c, got, want)
			}
		}
		if _, d := n.Digest(); recount(t, n.FSM) != d {
			rt.Fatal("the digest kept is not that of the state")
		}
	})
}

func TestSession_ARecordThatWasReadDoesNotChange(t *testing.T) {
	n := sessionNode(t)
	in := func(service string, ports ...uint16) command.SessionPublish {
		c := publish("a", ports...)
		c.Service = key(service)
		return c
	}
	for _, service := range []string{"b", "d", "f"} {
		n.ok(in(service, 1))
	}
	for _, change := range []command.SessionPublish{in("a", 1), in("d", 2), in("b")} {
		held, _ := n.Session("a")
		want := fmt.Sprint(held.Services)
		n.ok(change)
		if got := fmt.Sprint(held.Services); got != want {
			t.Errorf("the record was %s and is %s", want, got)
		}
	}
}

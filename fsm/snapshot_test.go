package fsm

import (
	"bytes"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/hashicorp/raft"

	"github.com/rollcall-io/rollcall/fsm/snapshot"
	"github.com/rollcall-io/rollcall/fsm/state"
	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

var update = flag.Bool("update", false, "rewrite the golden files")

// rich is a node with at least one of everything that a snapshot can hold.
func rich(t testing.TB) *node {
	t.Helper()
	n := newNode(t)
	n.ok(command.ClusterInit{ClusterID: "0123456789abcdef"})
	n.ok(command.TermStart{Term: n.term, Node: "n1", Level: 1})
	n.ok(command.NamespaceCreate{Namespace: registry.Namespace{ID: "dev", Name: "Dev", Description: "for tests"}})
	n.ok(command.SwitchSet{Entry: "clientBeatInterval", Value: "6000"})
	n.ok(command.ServiceCreate{Key: key("by-hand"), Spec: registry.ServiceSpec{
		ProtectThreshold: 0.25, Metadata: registry.Metadata{{Key: "owner", Value: "ops"}},
		Selector: registry.Selector{Type: registry.SelectorLabel, Expression: "a = b"},
	}})
	c := registry.NewCluster("c1")
	c.Checker = registry.Checker{Type: registry.CheckHTTP, Path: "/up", ExpectedCode: 200}
	n.ok(command.ClusterUpdate{Key: key("by-hand"), Cluster: c})
	for _, ip := range []string{"10.0.0.1", "10.0.0.2", "10.0.0.3"} {
		n.ok(register("orders", ip, 8080))
	}
	n.ok(command.Deregister{Key: spec("10.0.0.2", 8080).In(key("orders"))})
	numbered := register("orders", "10.0.0.4", 0)
	numbered.Spec.Ephemeral, numbered.Spec.Healthy = false, false
	numbered.Spec.Metadata = registry.Metadata{{Key: registry.KeyIDGenerator, Value: "snowflake"}}
	numbered.Service.Namespace = "dev"
	n.ok(numbered)
	n.ok(register("gone", "10.0.0.1", 1))
	n.ok(command.Deregister{Key: spec("10.0.0.1", 1).In(key("gone"))})
	n.ok(command.ServiceDelete{Key: key("gone")})
	n.ok(command.AuthInit{Key: testAuthKey, Admin: testUser("admin")})
	n.ok(command.UserCreate{User: testUser("alice")})
	n.ok(command.RoleAdd{Binding: account.RoleBinding{Role: "ops", User: "alice"}})
	n.ok(command.PermissionAdd{Permission: account.Permission{Role: "ops", Resource: "dev:*:*", Action: "rw"}})
	n.Apply(n.configuration())
	return n
}

// richSessions is rich at the level of sessions, with every record of theirs.
func richSessions(t testing.TB) *node {
	t.Helper()
	n := rich(t)
	n.ok(command.FeatureLevel{Level: command.LevelSessions})
	n.ok(publish("c1", 8080, 8081))
	n.ok(publish("c2", 8080, 8082))
	other := publish("d1", 1)
	other.Session.Node, other.Service.Namespace = "n2", "dev"
	n.ok(other)
	n.ok(publish("c3", 9))
	n.closeSession("c3")
	n.ok(command.SessionCloseEpochs{Node: "n3", Epoch: 9})
	return n
}

// The files are the formats as they were released: each must be readable for good, and
// is never rewritten.
func TestRestore_Golden(t *testing.T) {
	for name, n := range map[string]*node{
		"snapshot-v1.bin": rich(t), "snapshot-v2.bin": richSessions(t), "snapshot-v3.bin": richTimeline(t),
		"snapshot-v4.bin": richTokens(t), "snapshot-v5.bin": richClaims(t), "snapshot-v6.bin": richRestore(t),
		"snapshot-v7.bin": richQuotas(t), "snapshot-v8.bin": richConfigs(t), "snapshot-v9.bin": richHold(t),
		"snapshot-v10.bin": richHistory(t), "snapshot-v11.bin": richAdmins(t), "snapshot-v12.bin": richWebhooks(t),
		"snapshot-v13.bin": richBatches(t), "snapshot-v14.bin": richDrains(t), "snapshot-v15.bin": richOutages(t),
		"snapshot-v16.bin": richMinimums(t), "snapshot-v17.bin": richAttempts(t), "snapshot-v18.bin": richStanding(t),
		"snapshot-v19.bin": richLinks(t), "snapshot-v20.bin": richEndedClaims(t), "snapshot-v21.bin": richCalls(t),
		"snapshot-v22.bin": richKeeps(t), "snapshot-v23.bin": richDrafts(t), "snapshot-v24.bin": richDiscards(t),
		"snapshot-v25.bin": richAuthMode(t),
		"snapshot-v26.bin": richHostDrains(t),
		"snapshot-v27.bin": richHeldReads(t), "snapshot-v27-unused.bin": protectedAndUnused(t),
		"snapshot-v28.bin": richDecisions(t), "snapshot-v28-reasons.bin": richReasons(t),
	} {
		path := filepath.Join("testdata", name)
		if _, err := os.Stat(path); *update && err != nil {
			if err := os.WriteFile(path, save(t, n.FSM), 0o644); err != nil {
				t.Fatal(err)
			}
		}
		file, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		f := newFSM(t, Options{})
		load(t, f, file)
		if got, want := contents(t, f), contents(t, n.FSM); got != want {
			t.Errorf("%s: restored\n%s\nwant\n%s", name, got, want)
		}
		index, d := f.Digest()
		if wantIndex, want := n.Digest(); index != wantIndex || d != want {
			t.Errorf("%s: digest %x at %d, want %x at %d", name, d, index, want, wantIndex)
		}
	}
}

// The log was written by the version before sessions; applied by this one it makes the
// state that it made there.
func TestApply_LogOfBeforeSessions(t *testing.T) { replay(t, "log-v1.txt") }

// Each log was written by the first version with its feature level, and freezes that level's rules.
func TestApply_LogsOfLaterLevels(t *testing.T) {
	replay(t, "log-v4.txt")
	replay(t, "log-v5.txt")
	replay(t, "log-v6.txt")
	replay(t, "log-v7.txt")
	replay(t, "log-v8.txt")
	replay(t, "log-v9.txt")
	replay(t, "log-v10.txt")
	replay(t, "log-v11.txt")
	replay(t, "log-v12-people.txt")
	replay(t, "log-v12-webhooks.txt")
	replay(t, "log-v13.txt")
	replay(t, "log-v14.txt")
	replay(t, "log-v15.txt")
	replay(t, "log-v16.txt")
	replay(t, "log-v17.txt")
	replay(t, "log-v18.txt")
	replay(t, "log-v19.txt")
	replay(t, "log-v20.txt")
	replay(t, "log-v21.txt")
	replay(t, "log-v22.txt")
	replay(t, "log-v23-keys.txt")
	replay(t, "log-v23-drafts.txt")
	replay(t, "log-v24.txt")
	replay(t, "log-v25.txt")
	replay(t, "log-v26.txt")
	replay(t, "log-v27.txt")
	replay(t, "log-v28-drafts.txt")
	replay(t, "log-v28-reasons.txt")
	replay(t, "log-v28-tags.txt")
}

func replay(t *testing.T, name string) {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("testdata", name))
	if err != nil {
		t.Fatal(err)
	}
	f, checked := newFSM(t, Options{}), false
	for line := range strings.Lines(string(text)) {
		var l raft.Log
		if _, err := fmt.Sscanf(line, "%d %d %x", &l.Index, &l.Term, &l.Data); err == nil {
			l.Type = raft.LogCommand
			f.Apply(&l)
			checked = false
			continue
		}
		var index uint64
		var want []byte
		if _, err := fmt.Sscanf(line, "digest of %d %x", &index, &want); err != nil {
			t.Fatalf("line %q: %v", line, err)
		}
		if _, d := f.Digest(); !bytes.Equal(d[:], want) {
			t.Errorf("%s: digest %x, that of the version that wrote the log is %x", name, d, want)
		}
		checked = true
	}
	if !checked {
		t.Fatal("the log has no end")
	}
}

// A bad file is an error that says what is wrong, and the old state stays.
func TestRestore_BadFiles(t *testing.T) {
	if testing.Short() {
		t.Skip("takes over a second; scripts/test.sh --rest runs it")
	}
	file := save(t, richSessions(t).FSM)
	n := newNode(t)
	n.ok(register("kept", "10.0.0.1", 80))
	before := contents(t, n.FSM)
	refuse := func(name, want string, bad []byte) {
		t.Helper()
		err := n.Restore(io.NopCloser(bytes.NewReader(bad)))
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want an error with %q", name, err, want)
		}
		if contents(t, n.FSM) != before {
			t.Fatalf("%s: state changed", name)
		}
	}
	refuse("empty", "unexpected EOF", nil)
	refuse("other file", "not a snapshot", bytes.Repeat([]byte("x"), 99))
	refuse("newer format", "version 3", append([]byte("ROLLCALL\x00\x00\x00\x03"), file[12:]...))
	refuse("format of another level", "does not belong", append([]byte("ROLLCALL\x00\x00\x00\x01"), file[12:]...))
	refuse("trailing", "follow the trailer", append(bytes.Clone(file), 0))
	for cut := range len(file) {
		refuse(fmt.Sprintf("cut at %d", cut), "", file[:cut])
	}
	for at := range file {
		bad := bytes.Clone(file)
		bad[at] ^= 0x20
		refuse(fmt.Sprintf("flipped byte %d", at), "", bad)
	}
}

// forge writes a file with good checksums and digest out of any records.
func forge(t testing.TB, h codec.SnapshotHeader, records ...[]byte) []byte {
	t.Helper()
	var file bytes.Buffer
	w, err := snapshot.NewWriter(&file, h)
	if err != nil {
		t.Fatal(err)
	}
	var total state.Sum
	for _, r := range records {
		total.Add(state.HashOf(r))
		w.Record([]byte(r))
	}
	if err := w.Finish(total.Digest()); err != nil {
		t.Fatal(err)
	}
	return file.Bytes()
}

func TestRestore_ContradictoryRecords(t *testing.T) {
	h := codec.SnapshotHeader{ClusterID: "c", Index: 9, Term: 2, Level: 1, Time: 5}
	globals := codec.AppendGlobals(nil, codec.Globals{ClusterID: "c", Level: 1, LastTime: 5})
	switches := codec.AppendSwitches(nil, registry.DefaultSwitches())
	known := codec.AppendKnown(nil, "public")
	service := func(name string) []byte {
		return codec.AppendService(nil, &registry.Service{Key: key(name), Clusters: []registry.Cluster{registry.NewCluster("DEFAULT")}})
	}
	instance := func(service, ip string, lease uint32) []byte {
		return codec.AppendInstance(nil, key(service), &registry.Instance{Spec: spec(ip, 80), Lease: lease})
	}
	tomb := codec.AppendTombstone(nil, spec("x", 80).In(key("a")), 9)
	record := codec.AppendNamespace(nil, registry.Namespace{ID: "n"})
	for name, tc := range map[string]struct {
		want    string
		records [][]byte
	}{
		"none":              {"missing", nil},
		"no switches":       {"follows kind 1", [][]byte{globals, known}},
		"globals twice":     {"follows kind 1", [][]byte{globals, globals}},
		"header differs":    {"contradict", [][]byte{codec.AppendGlobals(nil, codec.Globals{ClusterID: "d", Level: 1, LastTime: 5})}},
		"namespace twice":   {"twice", [][]byte{globals, switches, known, known}},
		"record twice":      {"twice", [][]byte{globals, switches, record, record}},
		"unknown namespace": {"not known", [][]byte{globals, switches, service("a")}},
		"service twice":     {"twice", [][]byte{globals, switches, known, service("a"), service("a")}},
		"lost instance":     {"does not follow", [][]byte{globals, switches, known, service("a"), instance("b", "x", 1)}},
		"order":             {"order", [][]byte{globals, switches, known, service("a"), instance("a", "y", 1), instance("a", "x", 2)}},
		"same instance":     {"order", [][]byte{globals, switches, known, service("a"), instance("a", "x", 1), instance("a", "x", 2)}},
		"no lease":          {"lease is 0", [][]byte{globals, switches, known, service("a"), instance("a", "x", 0)}},
		"lease twice":       {"keeps both", [][]byte{globals, switches, known, service("a"), instance("a", "x", 1), instance("a", "y", 1)}},
		"huge lease":        {"above the limit", [][]byte{globals, switches, known, service("a"), instance("a", "x", 1<<31)}},
		"tombstone twice":   {"twice", [][]byte{globals, switches, tomb, tomb}},
		"back to services":  {"follows kind 7", [][]byte{globals, switches, known, tomb, service("a")}},
		"newer record":      {"unknown kind", [][]byte{globals, switches, {0xa2, 0x06, 0}}},
	} {
		_, _, err := state.Read(bytes.NewReader(forge(t, h, tc.records...)))
		if err == nil || !strings.Contains(err.Error(), tc.want) {
			t.Errorf("%s: %v, want an error with %q", name, err, tc.want)
		}
	}
	contradictorySessions(t)
	h.Level = Level + 1
	if _, _, err := state.Read(bytes.NewReader(forge(t, h))); err == nil || !strings.Contains(err.Error(), "a newer rollcall") {
		t.Errorf("level of a newer build: %v", err)
	}
}

// contradictorySessions does the same for the records of sessions.
func contradictorySessions(t *testing.T) {
	h := codec.SnapshotHeader{ClusterID: "c", Index: 9, Term: 2, Level: command.LevelSessions, Time: 5}
	start := [][]byte{
		codec.AppendGlobals(nil, codec.Globals{ClusterID: "c", Level: command.LevelSessions, LastTime: 5}),
		codec.AppendSwitches(nil, registry.DefaultSwitches()), codec.AppendKnown(nil, "public"),
		codec.AppendService(nil, &registry.Service{Key: key("a"), Clusters: []registry.Cluster{registry.NewCluster("DEFAULT")}}),
	}
	a := spec("x", 80)
	owned := func(session string, lease uint32) []byte {
		return codec.AppendInstance(nil, key("a"), &registry.Instance{Spec: a, Session: session, Lease: lease})
	}
	session := func(id string) []byte { return codec.AppendSession(nil, &registry.Session{SessionInfo: session(id)}) }
	publication := func(id string, addresses ...registry.Address) []byte {
		return codec.AppendPublication(nil, id, &registry.Publication{Service: key("a"), Addresses: addresses})
	}
	covered := func(sessions ...string) []byte {
		claims := make([]codec.Claim, len(sessions))
		for i, id := range sessions {
			claims[i] = codec.Claim{Session: id, Spec: a}
		}
		return codec.AppendCovered(nil, a.Address.In(key("a")), claims)
	}
	mark := codec.AppendSessionMark(nil, codec.SessionMark{ID: "c9", Until: 9})
	for name, tc := range map[string]struct {
		want    string
		records [][]byte
	}{
		"":                     {"", [][]byte{owned("c1", 0), session("c1"), publication("c1", a.Address), covered(""), mark}},
		"owner and lease":      {"session is", [][]byte{owned("c1", 1)}},
		"owner unknown":        {"which it does not publish", [][]byte{owned("c1", 0)}},
		"nothing published":    {"publishes nothing", [][]byte{owned("", 1), session("c1")}},
		"not its own":          {"neither owns nor waits", [][]byte{owned("", 1), session("c1"), publication("c1", a.Address)}},
		"of nobody":            {"does not follow", [][]byte{owned("", 1), publication("c1", a.Address)}},
		"of another":           {"does not follow", [][]byte{owned("", 1), session("c1"), publication("c2", a.Address)}},
		"empty set":            {"or nothing", [][]byte{owned("", 1), session("c1"), publication("c1")}},
		"set twice":            {"not in order", [][]byte{owned("c1", 0), session("c1"), publication("c1", a.Address), publication("c1", a.Address)}},
		"address twice":        {"not in order", [][]byte{owned("c1", 0), session("c1"), publication("c1", a.Address, a.Address)}},
		"nothing there":        {"not there", [][]byte{owned("c1", 0), session("c1"), publication("c1", registry.Address{IP: "y"})}},
		"session twice":        {"follows session", [][]byte{owned("c1", 0), session("c1"), publication("c1", a.Address), session("c1")}},
		"no epoch":             {"epoch", [][]byte{owned("", 1), codec.AppendSession(nil, &registry.Session{SessionInfo: registry.SessionInfo{ID: "c", Node: "n"}})}},
		"waits for itself":     {"cannot wait", [][]byte{owned("", 1), covered("")}},
		"waits twice":          {"cannot wait", [][]byte{owned("", 1), covered("c1", "c1")}},
		"waits unpublished":    {"waits for", [][]byte{owned("", 1), covered("c1")}},
		"nobody waits":         {"0 owners", [][]byte{owned("", 1), covered()}},
		"covered twice":        {"twice", [][]byte{owned("c1", 0), session("c1"), publication("c1", a.Address), covered(""), covered("")}},
		"mark twice":           {"twice", [][]byte{owned("", 1), mark, mark}},
		"mark of nothing":      {"of neither", [][]byte{owned("", 1), codec.AppendSessionMark(nil, codec.SessionMark{Until: 9})}},
		"sessions after marks": {"follows kind 15", [][]byte{owned("c1", 0), mark, session("c1")}},
	} {
		_, _, err := state.Read(bytes.NewReader(forge(t, h, slices.Concat(start, tc.records)...)))
		if tc.want == "" && err != nil || tc.want != "" && (err == nil || !strings.Contains(err.Error(), tc.want)) {
			t.Errorf("sessions, %s: %v, want an error with %q", name, err, tc.want)
		}
	}
}

type brokenSink struct {
	sink
	onClose error
}

func (s *brokenSink) Write([]byte) (int, error) { return 0, errors.New("disk is gone") }
func (s *brokenSink) Close() error              { s.closed = true; return s.onClose }

func TestPersist_CancelsOnAnError(t *testing.T) {
	snap, err := rich(t).Snapshot()
	if err != nil {
		t.Fatal(err)
	}
	s := &brokenSink{}
	if err := snap.Persist(s); err == nil || !s.cancelled || s.closed {
		t.Errorf("%v, cancelled %t, closed %t", err, s.cancelled, s.closed)
	}
}

// Persisting and reading go on while Apply does.
func TestSnapshot_BesideApply(t *testing.T) {
	f, s := fleet(t, 3000)
	want, stop := save(t, f), make(chan struct{})
	snap, err := f.Snapshot()
	if err != nil {
		t.Fatal(err)
	}
	var group sync.WaitGroup
	group.Go(func() {
		for {
			select {
			case <-stop:
				return
			default:
				for _, svc := range f.Services("public") {
					for _, in := range svc.Instances() {
						if in.Weight < 1 {
							t.Error("an instance that was never registered")
						}
					}
				}
			}
		}
	})
	group.Go(func() {
		for i := range 10 {
			f.ApplyBatch(packed(s, 0, 3000, func(n int) command.Command {
				c := benchInstance(n)
				if n%7 == i%7 {
					return command.Deregister{Key: c.Spec.In(c.Service)}
				}
				c.Spec.Weight = float64(i + 2)
				return c
			}))
		}
	})
	var got sink
	if err := snap.Persist(&got); err != nil {
		t.Fatal(err)
	}
	close(stop)
	group.Wait()
	snap.Release()
	if !bytes.Equal(got.Bytes(), want) {
		t.Errorf("the snapshot moved with the state: %d bytes, want %d", got.Len(), len(want))
	}
	save(t, f)
}

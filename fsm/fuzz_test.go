package fsm

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	"github.com/rollcall-io/rollcall/fsm/snapshot"
	"github.com/rollcall-io/rollcall/fsm/state"
	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

func FuzzReadSnapshot(f *testing.F) {
	n := newNode(f)
	f.Add(save(f, n.FSM))
	for _, name := range []string{"snapshot-v1.bin", "snapshot-v2.bin", "snapshot-v3.bin", "snapshot-v4.bin"} {
		file, err := os.ReadFile(filepath.Join("testdata", name))
		if err != nil {
			f.Fatal(err)
		}
		f.Add(file)
	}
	f.Fuzz(func(t *testing.T, file []byte) {
		read, texts, err := state.Read(bytes.NewReader(file))
		if err != nil {
			return
		}
		m := newFSM(t, Options{})
		m.state = read
		m.tx.Restart(read, texts)
		if again := recount(t, m); again != read.Sum.Digest() {
			t.Fatalf("digest %x, read again %x", read.Sum.Digest(), again)
		}
	})
}

// FuzzRecords reaches what stands behind checksums and compression.
func FuzzRecords(f *testing.F) {
	b := func(records ...[]byte) []byte {
		var block []byte
		for _, r := range records {
			block = codec.AppendRecord(block, r)
		}
		return block
	}
	globals := codec.AppendGlobals(nil, codec.Globals{Level: 1})
	switches := codec.AppendSwitches(nil, registry.DefaultSwitches())
	f.Add(b(globals, switches))
	for _, n := range []*node{rich(f), richSessions(f), richTimeline(f)} {
		f.Add(blockOf(f, n.FSM))
	}
	f.Add(b(globals, switches, codec.AppendKnown(nil, "public"), codec.AppendService(nil, &registry.Service{Key: key("a")}),
		codec.AppendInstance(nil, key("a"), &registry.Instance{Spec: spec("x", 1), Lease: 1})))
	f.Fuzz(func(t *testing.T, block []byte) {
		var records [][]byte
		for rest := string(block); rest != ""; {
			record, after, err := codec.NextRecord(rest)
			if err != nil {
				return
			}
			records, rest = append(records, []byte(record)), after
		}
		read, texts, err := state.Read(bytes.NewReader(forge(t, headerOf(block), records...)))
		if err != nil {
			return
		}
		m := newFSM(t, Options{})
		m.state = read
		m.tx.Restart(read, texts)
		again, s := recount(t, m), newScript(t)
		if again != read.Sum.Digest() {
			t.Fatalf("digest %x, read again %x", read.Sum.Digest(), again)
		}
		m.Apply(s.entry(register("a", "x", 1), register("b", "x", 1)))
		recount(t, m)
	})
}

// blockOf is all records of a state in one block.
func blockOf(f *testing.F, from *FSM) (block []byte) {
	r, _, err := snapshot.NewReader(bytes.NewReader(save(f, from)))
	if err != nil {
		f.Fatal(err)
	}
	defer r.Close()
	for {
		kind, content, err := r.Frame()
		if err != nil {
			f.Fatal(err)
		}
		if kind != snapshot.FrameBlock {
			return block
		}
		block = append(block, content...)
	}
}

// headerOf is the header that belongs to the globals at the beginning of a block.
func headerOf(block []byte) (h codec.SnapshotHeader) {
	record, _, err := codec.NextRecord(string(block))
	if err != nil {
		return h
	}
	r, err := codec.DecodeRecord(record)
	if err != nil {
		return h
	}
	return codec.SnapshotHeader{ClusterID: r.Globals.ClusterID, Level: min(r.Globals.Level, Level), Time: r.Globals.LastTime}
}

// FuzzApply gives arbitrary bytes as an entry: refused whole, or applied like on any
// other node.
func FuzzApply(f *testing.F) {
	s := newScript(f)
	f.Add(s.entry(register("orders", "10.0.0.1", 80), command.Deregister{Key: spec("10.0.0.1", 80).In(key("orders"))}).Data)
	f.Add(s.entry(command.ServiceCreate{Key: key("orders")}, command.NamespaceDelete{ID: "public"}).Data)
	f.Add(s.entry(command.FeatureLevel{Level: Level}, publish("c1", 80, 81), publish("c2", 80),
		command.SessionClose{Items: []registry.SessionRef{{ID: "c2", Published: 99}}}, publish("c1")).Data)
	f.Add(s.entry(command.FeatureLevel{Level: Level}, command.IfRevision(by(alice, drain(80, 5)), 0),
		by(alice, register("orders", "10.0.0.1", 80)), command.OverrideExpire{Term: s.term, Now: 5}).Data)
	f.Fuzz(func(t *testing.T, data []byte) {
		var fatal error
		n := &node{newFSM(t, Options{Fatal: func(err error) { fatal = err }}), newScript(t)}
		n.ok(register("orders", "10.0.0.1", 80))
		before := contents(t, n.FSM)
		l := n.entry()
		l.Data = data
		n.Apply(l)
		if fatal != nil {
			if contents(t, n.FSM) != before {
				t.Fatalf("%v, and the state changed", fatal)
			}
			return
		}
		if _, d := n.Digest(); recount(t, n.FSM) != d {
			t.Fatal("the digest kept is not that of the state")
		}
	})
}

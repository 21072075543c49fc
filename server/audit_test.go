package server

import (
	"testing"

	"github.com/rollcall-io/rollcall/httpapi/audit"
	"github.com/rollcall-io/rollcall/internal/observe/note"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"
)

func TestGRPCWriter_RecordsChangesButNoRegistrations(t *testing.T) {
	n := nodeWithEverything(t)
	wait.Until(t, "the node is ready", func() bool { return n.raft.Ready() == nil })
	ctx := note.With(t.Context(), command.Note{Origin: registry.Origin{User: "alice", Addr: "192.0.2.1"}})
	for _, c := range []command.Command{
		command.NamespaceCreate{Namespace: registry.Namespace{ID: "dev", Name: "Dev"}},
		command.Register{Service: registry.NewServiceKey("dev", "G", "orders"),
			Spec: registry.Spec{Address: registry.Address{Cluster: "DEFAULT", IP: "127.0.0.1", Port: 1}, Ephemeral: true, Weight: 1}},
	} {
		if _, err := n.grpcWriter().Propose(ctx, c); err != nil {
			t.Fatal(err)
		}
	}
	found, err := n.audit.Search(ctx, audit.Search{Limit: 2, Bytes: 1 << 20}, nil)
	if err != nil || len(found.Records) != 1 {
		t.Fatalf("records: %+v, %v", found.Records, err)
	}
	if r := found.Records[0]; r.Request != "gRPC" || r.Action != "namespace.create" || r.Target != "dev" || r.Outcome != "ok" ||
		r.User != "alice" || r.Address != "192.0.2.1" {
		t.Errorf("record: %+v", r)
	}
}

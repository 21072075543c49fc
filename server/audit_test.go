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
	records := n.audit.Recent(audit.Query{Limit: 2})
	if len(records) != 1 {
		t.Fatalf("records: %+v", records)
	}
	if r := records[0]; r.Request != "gRPC" || r.Action != "namespace.create" || r.Target != "dev" || r.Outcome != "ok" ||
		r.User != "alice" || r.Address != "192.0.2.1" {
		t.Errorf("record: %+v", r)
	}
}

package audit

import (
	"context"
	"io"
	"path/filepath"
	"testing"

	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/config/dependents"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// emptyNode has no state and accepts every command.
type emptyNode struct {
	State
	proposed int
}

func (*emptyNode) Instance(registry.InstanceKey) *registry.Instance { return nil }
func (*emptyNode) Dependents(string) dependents.Outlook             { return dependents.Outlook{} }
func (*emptyNode) Namespaces() []registry.Namespace                 { return nil }

func (n *emptyNode) Propose(context.Context, command.Command) (command.Result, error) {
	n.proposed++
	return command.Result{Changed: true}, nil
}

func newRecorder(t *testing.T) (*Recorder, *emptyNode) {
	node := new(emptyNode)
	return &Recorder{Log: open(t, filepath.Join(t.TempDir(), "audit.log"), io.Discard), Next: node, State: node}, node
}

func TestRecorder_FollowsThePolicy(t *testing.T) {
	policies := [...]request.Audit{request.AuditEverything, request.AuditExceptEphemeral, request.AuditExceptRegistrations, request.AuditNothing}
	for _, tc := range []struct {
		command command.Command
		records [len(policies)]int
	}{
		{command.Register{Spec: registry.Spec{Ephemeral: true}}, [...]int{1, 0, 0, 0}},
		{command.Register{}, [...]int{1, 1, 0, 0}},
		{command.Deregister{}, [...]int{1, 0, 0, 0}},
		{command.Deregister{Kind: registry.KindPersistent}, [...]int{1, 1, 0, 0}},
		{command.NamespaceDelete{ID: "dev"}, [...]int{1, 1, 1, 0}},
	} {
		for i, policy := range policies {
			w, node := newRecorder(t)
			_, err := w.Propose(WithRequest(t.Context(), Request{Policy: policy}), tc.command)
			if got := len(newest(t, w.Log, Search{Limit: 2})); err != nil || node.proposed != 1 || got != tc.records[i] {
				t.Errorf("%+v, policy %d: %d records, %d proposals, %v", tc.command, policy, got, node.proposed, err)
			}
		}
	}
}

func TestRecorder_GRPCRegistrationsCostNoRecordAndNoAllocation(t *testing.T) {
	w, node := newRecorder(t)
	for _, c := range []command.Command{command.SessionPublish{}, command.SessionClose{}, command.Register{},
		command.Deregister{Kind: registry.KindPersistent}} {
		node.proposed = 0
		allocations := testing.AllocsPerRun(100, func() { _, _ = w.ProposeGRPC(t.Context(), c) })
		if records := newest(t, w.Log, Search{Limit: 1}); allocations != 0 || len(records) != 0 || node.proposed == 0 {
			t.Errorf("%T: %v allocations, %d proposals, records %v", c, allocations, node.proposed, records)
		}
	}
}

func TestRecorder_WithoutAPolicyGoesByThePath(t *testing.T) {
	for r, want := range map[Request]int{
		{Method: "POST", Path: "/nacos/v1/ns/instance"}:       0,
		{Method: "PUT", Path: "/nacos/v1/ns/instance"}:        1,
		{Method: "POST", Path: "/nacos/v3/admin/ns/instance"}: 1,
		{Method: "POST", Path: "/api/v1/instance"}:            1,
	} {
		w, _ := newRecorder(t)
		_, err := w.Propose(WithRequest(t.Context(), r), command.Register{Spec: registry.Spec{Ephemeral: true}})
		if got := len(newest(t, w.Log, Search{Limit: 2})); err != nil || got != want {
			t.Errorf("%s %s: %d records, want %d: %v", r.Method, r.Path, got, want, err)
		}
	}
}

package server

import (
	"cmp"
	"context"
	"path/filepath"

	"github.com/rollcall-io/rollcall/grpcapi/publish"
	"github.com/rollcall-io/rollcall/httpapi/audit"
	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/internal/apiv1"
	"github.com/rollcall-io/rollcall/registry/command"
	"github.com/rollcall-io/rollcall/server/gather"
)

// openAudit opens the audit log, unless it is off, and wraps Raft in the recorder through which
// both HTTP and gRPC write.
func (n *Node) openAudit() (err error) {
	o := n.opts.Audit
	if o.Path == "off" {
		return nil
	}
	o.Path = cmp.Or(o.Path, filepath.Join(n.opts.DataDir, "audit", "audit.log"))
	if n.audit, err = audit.Open(o, n.raft.ID(), n.opts.wallClock, n.log.Named("audit")); err != nil {
		return err
	}
	n.recorder = &audit.Recorder{Log: n.audit, Next: n.quotas, State: n.state, Override: n.state.Inspector().Override, Quotas: n.state.Quotas}
	return nil
}

// grpcWriter is what the gRPC port commits its commands with.
func (n *Node) grpcWriter() publish.Writer {
	if n.recorder == nil {
		return n.raft
	}
	return recordedWriter{n.raft, n.recorder}
}

// recordedWriter is a publish.Writer whose commands pass the recorder.
type recordedWriter struct {
	publish.Writer
	recorder *audit.Recorder
}

func (w recordedWriter) Propose(ctx context.Context, c command.Command) (command.Result, error) {
	return w.recorder.ProposeGRPC(ctx, c)
}

func (n *Node) auditEndpoints() []rest.Endpoint {
	return audit.Endpoints(func(ctx context.Context, q audit.Query) ([][]apiv1.AuditRecord, []string) {
		return n.auditTopic().From(ctx, q, n.otherMembers())
	})
}

// otherMembers are the ids of the members that a query to all should hear from.
func (n *Node) otherMembers() (ids []string) {
	for _, m := range (cluster{n.raft}).Members() {
		if m.ID != n.raft.ID() {
			ids = append(ids, m.ID)
		}
	}
	return ids
}

func (n *Node) auditTopic() gather.Topic[audit.Query, []apiv1.AuditRecord] {
	return topicOf(n, "audit", func(q audit.Query) []apiv1.AuditRecord { return n.audit.Recent(q) })
}

package server

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"github.com/rollcall-io/rollcall/httpapi/audit"
	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/internal/grpcapi/publish"
	"github.com/rollcall-io/rollcall/internal/protocol/gather"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// openAudit opens the audit log, unless it is off, and wraps Raft in the recorder through which
// both HTTP and gRPC write.
func (n *Node) openAudit() (err error) {
	o := n.opts.Audit
	if o.Path == "off" {
		return nil
	}
	if o.Path == "" {
		o.Path = filepath.Join(n.opts.DataDir, "audit", "audit.log")
		// The first record would make the folder readable for all. It also reports why there can be none.
		_ = os.Mkdir(filepath.Dir(o.Path), 0o700)
	}
	if n.audit, err = audit.Open(o, n.raft.ID(), n.raft.Now, n.log.Named("audit")); err != nil {
		return err
	}
	n.recorder = &audit.Recorder{Log: n.audit, Next: n.quotas, State: n.state, Override: n.state.Inspector().Override, Quotas: n.state.Quotas,
		Standing: n.state.Inspector(), Fallbacks: n.state.Inspector(), Links: n.state.Inspector()}
	return nil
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
	return audit.Endpoints(auditLogs{n}, n.raft.Now)
}

// otherMembers are the ids of the members that a query to all should hear from.
func (n *Node) otherMembers() (ids []string) {
	for _, m := range (cluster{n.raft, n}).Members() {
		if m.ID != n.raft.ID() {
			ids = append(ids, m.ID)
		}
	}
	return ids
}

const auditTopic = "audit"

// auditLogs is audit.Cluster.
type auditLogs struct{ n *Node }

func (a auditLogs) Size() int { return 1 + len(a.n.otherMembers()) }

func (a auditLogs) Search(ctx context.Context, s audit.Search) (found map[string]audit.Found, unanswered []string) {
	var asking sync.WaitGroup
	asking.Go(func() {
		found = gather.Others[audit.Found](ctx, a.n.raft.QueryPeers, auditTopic, s, audit.SearchTimeout)
	})
	own, err := a.local(ctx, s)
	asking.Wait()
	if err == nil {
		found[a.n.raft.ID()] = own
	}
	return found, slices.DeleteFunc(append(a.n.otherMembers(), a.n.raft.ID()), func(id string) bool {
		_, responded := found[id]
		return responded
	})
}

func (a auditLogs) local(ctx context.Context, s audit.Search) (audit.Found, error) {
	ctx, cancel := context.WithTimeout(ctx, audit.SearchTimeout)
	defer cancel()
	return a.n.audit.Search(ctx, s, a.n.state.Namespaces())
}

// answer serves another member's search.
func (a auditLogs) answer(ctx context.Context, question []byte) ([]byte, error) {
	return gather.AnswerOrFail(question, "question about "+auditTopic, func(s audit.Search) (audit.Found, error) {
		return a.local(ctx, s)
	})
}

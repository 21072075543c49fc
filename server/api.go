package server

import (
	"cmp"
	"context"
	"path/filepath"
	"slices"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/rollcall-io/rollcall/auth"
	"github.com/rollcall-io/rollcall/grpcapi/publish"
	"github.com/rollcall-io/rollcall/httpapi"
	"github.com/rollcall-io/rollcall/httpapi/audit"
	"github.com/rollcall-io/rollcall/httpapi/native"
	"github.com/rollcall-io/rollcall/httpapi/native/accounts"
	"github.com/rollcall-io/rollcall/httpapi/native/backups"
	"github.com/rollcall-io/rollcall/httpapi/native/diagnose"
	"github.com/rollcall-io/rollcall/httpapi/native/members"
	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/httpapi/native/view"
	"github.com/rollcall-io/rollcall/internal/apiv1"
	"github.com/rollcall-io/rollcall/registry/command"
	"github.com/rollcall-io/rollcall/server/gather"
)

// newAPI builds the HTTP face.
func newAPI(n *Node, metrics *prometheus.Registry) (api *httpapi.Server, err error) {
	apiOpts := httpapi.DefaultOptions()
	apiOpts.Reader, apiOpts.Writer, apiOpts.Beater, apiOpts.Cluster = n.state, n.raft, n.monitor, cluster{n.raft}
	apiOpts.Pusher, apiOpts.Watcher = clientRoster(n), watcher{n.watches}
	apiOpts.Connections, apiOpts.Balancer = clientRoster(n).Connections, n.balancer
	apiOpts.LastBeats, apiOpts.ProbeTimes = lastBeats(n).Of, probes(n).Times
	apiOpts.Logger, apiOpts.Metrics = n.log.Named("http"), metrics
	apiOpts.Status, apiOpts.Condition, apiOpts.Tracer = n.status, n.raft.Condition, n.tracer
	apiOpts.V1Compat2, apiOpts.AwaitCurrent = n.opts.v1Compat2(), n.catchUp.Await
	apiOpts.Auth, apiOpts.Enforce = n.authority, n.opts.Auth
	apiOpts.StrictPasswordChange = n.opts.AuthStrictPasswordChange
	if apiOpts.Proxies, err = auth.ParseProxies(n.opts.TrustedProxies); err != nil {
		return nil, err
	}
	if n.recorder != nil {
		apiOpts.Writer, apiOpts.Audit = n.recorder, n.recorder.Record
	}
	apiOpts.ListCacheBytes, apiOpts.ListCacheMaxBytes = cacheBytes(apiOpts.ListCacheBytes, listCacheParts), largeListCacheBytes()
	apiOpts.Native = nativeEndpoints(n)
	return httpapi.New(apiOpts)
}

// nativeEndpoints are all endpoints of /api/v1.
func nativeEndpoints(n *Node) []rest.Endpoint {
	return slices.Concat(
		diagnose.Endpoints(diagnoser(n)),
		registryEndpoints(n),
		quotaEndpoints(n),
		members.Endpoints(n.raft.Membership()),
		backups.Endpoints(n.backups),
		native.RebalanceEndpoints(n.balancer),
	)
}

// registryEndpoints serve what the registry stores.
func registryEndpoints(n *Node) []rest.Endpoint {
	resources := &native.API{
		State: n.state, Inspector: n.state.Inspector(), Roster: clientRoster(n), Beat: n.monitor.Beat,
		LastBeats: lastBeats(n).Of, Now: n.opts.wallClock, V1Compat2: n.opts.v1Compat2(),
		Statuses: func(ctx context.Context) []apiv1.Status { return statusTopic(n).All(ctx, struct{}{}) },
	}
	users := &accounts.API{Accounts: n.state.Accounts, Auth: n.authority, Now: time.Now}
	return slices.Concat(resources.Endpoints(), users.Endpoints(), auditEndpoints(n))
}

func auditEndpoints(n *Node) []rest.Endpoint {
	return audit.Endpoints(func(ctx context.Context, q audit.Query) ([][]apiv1.AuditRecord, []string) {
		var others []string
		for _, m := range (cluster{n.raft}).Members() {
			if m.ID != n.raft.ID() {
				others = append(others, m.ID)
			}
		}
		return auditTopic(n).From(ctx, q, others)
	})
}

// openAudit opens the audit log, unless it is off, and wraps Raft in the recorder through which
// both HTTP and gRPC write.
func openAudit(n *Node) (err error) {
	o := n.opts.Audit
	if o.Path == "off" {
		return nil
	}
	o.Path = cmp.Or(o.Path, filepath.Join(n.opts.DataDir, "audit", "audit.log"))
	if n.audit, err = audit.Open(o, n.raft.ID(), n.opts.wallClock, n.log.Named("audit")); err != nil {
		return err
	}
	n.recorder = &audit.Recorder{Log: n.audit, Next: n.raft, State: n.state, Override: n.state.Inspector().Override, Quotas: n.state.Quotas}
	return nil
}

// grpcWriter is what the gRPC port commits its commands with.
func grpcWriter(n *Node) publish.Writer {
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

// topicOf may be called before n.raft is set.
func topicOf[Q, A any](n *Node, name string, local func(Q) A) gather.Topic[Q, A] {
	ask := func(ctx context.Context, topic string, question []byte) map[string][]byte {
		return n.raft.QueryPeers(ctx, topic, question)
	}
	return gather.Topic[Q, A]{Name: name, Local: local, Ask: ask}
}

func statusTopic(n *Node) gather.Topic[struct{}, apiv1.Status] {
	return topicOf(n, "node status", func(struct{}) apiv1.Status { return view.Status(n.status()) })
}

func auditTopic(n *Node) gather.Topic[audit.Query, []apiv1.AuditRecord] {
	return topicOf(n, "audit", func(q audit.Query) []apiv1.AuditRecord { return n.audit.Recent(q) })
}

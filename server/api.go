package server

import (
	"context"
	"slices"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/rollcall-io/rollcall/httpapi"
	"github.com/rollcall-io/rollcall/httpapi/native"
	"github.com/rollcall-io/rollcall/httpapi/native/accounts"
	"github.com/rollcall-io/rollcall/httpapi/native/backups"
	"github.com/rollcall-io/rollcall/httpapi/native/members"
	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/config/configservice"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/security/auth"
	"github.com/rollcall-io/rollcall/internal/security/signin"
	"github.com/rollcall-io/rollcall/server/internal/handover"
)

// newAPI builds the HTTP server.
func (n *Node) newAPI(metrics *prometheus.Registry) (api *httpapi.Server, err error) {
	apiOpts, writer := httpapi.DefaultOptions(), signin.Writer{Service: n.signIn, Next: n.httpWriter()}
	apiOpts.Reader, apiOpts.Writer, apiOpts.Beater, apiOpts.Cluster = apiState{n.state}, writer, n.monitor, cluster{n.raft, n}
	apiOpts.Pusher, apiOpts.Watcher = n.clientRoster(), watcher{n.watches}
	apiOpts.Connections, apiOpts.Balancer = n.clientRoster().Connections, n.balancer
	apiOpts.LastBeats, apiOpts.ProbeTimes = n.lastBeats().Of, n.probes().Times
	apiOpts.Logger, apiOpts.Metrics = n.log.Named("http"), metrics
	apiOpts.Status, apiOpts.Condition, apiOpts.Tracer = n.status, n.raft.Condition, n.tracer
	apiOpts.Questions = n.openQuestions
	if !n.opts.NoJavaShortConnections {
		apiOpts.HasPeers = func() bool { return n.opts.clustered() || len(n.state.Members()) > 1 }
	}
	apiOpts.V1Compat2, apiOpts.AwaitCurrent = n.opts.v1Compat2(), n.catchUp.Await
	apiOpts.Consumers, apiOpts.CutOff = n.consumers, n.cutOff
	apiOpts.Mistakes = n.mistakes
	apiOpts.Salvageable = n.raft.Salvageable
	apiOpts.Auth, apiOpts.Anonymous = n.authority, n.anonymous
	apiOpts.Names, apiOpts.GuardNacosAdmin = n.opts.ownNames(), n.opts.GuardNacosAdmin
	apiOpts.StrictPasswordChange, apiOpts.ContextPath = n.opts.AuthStrictPasswordChange, n.opts.ContextPath
	if apiOpts.Proxies, err = auth.ParseProxies(n.opts.TrustedProxies); err != nil {
		return nil, err
	}
	if n.recorder != nil {
		apiOpts.Audit = n.recorder.Record
	}
	apiOpts.ListCacheBytes, apiOpts.ListCacheMaxBytes = cacheBytes(apiOpts.ListCacheBytes, listCacheParts), largeListCacheBytes()
	// Long polls leave half of the connections to the registry's clients.
	apiOpts.Configs = httpapi.ConfigOptions{Service: n.configs, Roster: configRoster{n}, MaxPolls: (n.share.Clients + 1) / 2, LentTo: n.links.LentTo}
	apiOpts.Memory = n.memory.Requests
	apiOpts.Native = n.nativeEndpoints()
	return httpapi.New(apiOpts)
}

// nativeEndpoints are all endpoints of /api/v1.
func (n *Node) nativeEndpoints() []rest.Endpoint {
	return slices.Concat(
		native.DiagnosisEndpoints(n.diagnoser()),
		n.registryEndpoints(),
		n.quotaEndpoints(),
		members.Endpoints(handover.Members{Membership: n.raft.Membership(), Cluster: n.raft, Own: &n.departure}),
		backups.Endpoints(n.backups),
		native.RebalanceEndpoints(n.balancer),
		n.webhookEndpoints(),
	)
}

// registryEndpoints serve what the registry stores.
func (n *Node) registryEndpoints() []rest.Endpoint {
	resources := &native.API{
		State: n.state, Inspector: n.inspector(), Roster: n.clientRoster(), Reach: n.reach, Links: n.links, Beat: n.monitor.Beat,
		LastBeats: n.lastBeats().Of, Now: n.raft.Now, V1Compat2: n.opts.v1Compat2(),
		Configs:  func(r *request.Context) configservice.Access { return n.api.BindConfigs(r) },
		Mistakes: n.gatherMistakes,
		Statuses: func(ctx context.Context) []apiv1.Status { return n.statusTopic().All(ctx, struct{}{}) },
	}
	users := &accounts.API{Accounts: n.state.Accounts, Auth: n.authority, Mode: n.authMode.Mode, Now: n.raft.Now, Namespaces: n.state, SignIn: n.signIn}
	return slices.Concat(resources.Endpoints(), users.Endpoints(), n.signingKey().Endpoints(), n.signInEndpoints(), n.auditEndpoints())
}

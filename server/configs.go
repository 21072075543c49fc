package server

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/config/configservice"
	"github.com/rollcall-io/rollcall/internal/protocol/gather"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/raftnode/identity"
)

// newConfigs builds the configuration service, which HTTP and gRPC share.
func (n *Node) newConfigs(metrics prometheus.Registerer) *configservice.Service {
	s := configservice.New(configservice.Options{
		Replica: configReplica{n}, Disabled: n.opts.NoConfigService, Log: n.log.Named("configs"), Metrics: metrics,
		Limits: configservice.Limits{Memory: n.memory.Subscriptions}, AwaitImport: n.opts.AwaitConfigImport, BeginHeld: n.beginHeld(),
		CacheBytes: int(cacheBytes(configservice.DefaultCacheBytes, contentCacheParts)),
	})
	n.state.ObserveConfigs(s)
	return s
}

// newFor is how long a cluster counts as new. Its founders need seconds to turn empty-cluster protection on.
const newFor = 10 * time.Minute

// beginHeld is configservice.Options.BeginHeld.
func (n *Node) beginHeld() func() bool {
	if !n.opts.ProtectNewCluster {
		return nil
	}
	return func() bool {
		cluster := n.state.ClusterID()
		return cluster == "" || identity.IsFoundedAfter(cluster, time.Now().Add(-newFor))
	}
}

// configReplica is configservice.Replica.
type configReplica struct{ n *Node }

func (r configReplica) Configs() *config.View { return r.n.state.Configs() }

func (r configReplica) AwaitCurrent(ctx context.Context) { r.n.catchUp.Await(ctx) }

func (r configReplica) Propose(ctx context.Context, c command.Command) (command.Result, error) {
	return r.n.raft.Propose(ctx, c)
}

func (r configReplica) CatchUp(ctx context.Context) error {
	index, err := r.n.raft.ReadIndex(ctx)
	if err != nil {
		return err
	}
	return r.n.state.WaitApplied(ctx, index)
}

func (n *Node) configListenersTopic() gather.Topic[configservice.ListenerQuery, []configservice.Listening] {
	return topicOf(n, "config-listeners", func(q configservice.ListenerQuery) []configservice.Listening {
		found := n.configs.Listeners(q)
		for i := range found {
			found[i].Node = n.raft.ID()
		}
		return found
	})
}

// configRoster is configservice.Roster.
type configRoster struct{ n *Node }

func (r configRoster) Listeners(ctx context.Context, q configservice.ListenerQuery) ([]configservice.Listening, []string) {
	byNode, unanswered := r.n.configListenersTopic().From(ctx, q, r.n.otherMembers())
	found := slices.Concat(byNode...)
	isProxy := r.n.opts.isProxy()
	for i, l := range found {
		found[i].Proxied = l.Client.Claimed != "" && isProxy(l.Client.Address)
	}
	return found, unanswered
}

func (r configRoster) Lost(ctx context.Context) []string { return r.n.reach.Lost(ctx) }

func (r configRoster) RestartedWithin(d time.Duration) bool { return r.n.reach.RestartedWithin(d) }

// wideRoles are the roles with a permission that names no kind and so covers configurations too.
func (n *Node) wideRoles() []string {
	if n.authMode.Mode() == account.AuthOff {
		return nil
	}
	return wideRolesOf(n.state.Accounts().Permissions)
}

func wideRolesOf(permissions []account.Permission) (roles []string) {
	for _, p := range permissions {
		if strings.Contains(p.Resource, "*") && !strings.Contains(p.Resource, "naming/") && !strings.Contains(p.Resource, "config/") &&
			!strings.Contains(p.Resource, ":ai/") {
			roles = append(roles, p.Role)
		}
	}
	return slices.Compact(roles)
}

package server

import (
	"context"
	"math"
	"slices"
	"strconv"

	"github.com/rollcall-io/rollcall/httpapi/native"
	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/limits/admission"
	"github.com/rollcall-io/rollcall/internal/limits/memlimit"
	"github.com/rollcall-io/rollcall/internal/limits/usage"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/server/internal/budgets"
)

// A cache takes at most one part in so many of the memory limit. A test in test/internal/flood checks their sum.
const (
	smallCacheParts   = 32 // the ring of events, the consumers
	listCacheParts    = 32 // long lists may take twice as much
	contentCacheParts = 64 // the log cache, and what is made from configurations
)

const (
	// logCacheBytes is the usual bound of the log cache.
	logCacheBytes = 32 << 20
	// minListCacheBytes holds the largest list that is sent over gRPC by default.
	minListCacheBytes = 16 << 20
)

// cacheBytes is the usual bound of a cache, or less on a node with little memory.
func cacheBytes(usual, parts int64) int64 { return memlimit.Detect().Cache(usual, parts) }

// largeListCacheBytes bounds the cache of HTTP lists, which grows with the registry.
func largeListCacheBytes() int64 { return cacheBytes(math.MaxInt64, listCacheParts/2) }

// appendEntries is how many entries Raft reads for a follower at once, or applies at once. Raft bounds that
// by number only, so a node with little memory allows for entries with the largest configuration.
func appendEntries(usual int) int {
	const entryBytes, parts, least = config.MaxContent, 8, 16
	return max(int(cacheBytes(int64(usual)*entryBytes, parts)/entryBytes), least)
}

// stateBudget is this node's own budget in bytes, 0 when it is off. The options are valid.
func (o Options) stateBudget() int64 {
	bytes, _ := memlimit.Detect().StateBudget(o.StateBudget)
	return bytes
}

func (n *Node) newBudgets(gate *admission.Gate) *budgets.Members {
	own := budgets.Memory{Limit: memlimit.Detect(), Budget: n.opts.stateBudget(), Replica: replica{n.raft, n.state}, Log: n.log}
	return budgets.New(n.raft, own, gate)
}

func answerRoom(context.Context, []byte) ([]byte, error) {
	return strconv.AppendInt(nil, memlimit.Detect().StateRoom(), 10), nil
}

// quotaEndpoints serve quotas and the state budget.
func (n *Node) quotaEndpoints() []rest.Endpoint {
	budget := func(ctx context.Context) (int64, string) {
		b := n.budgets.Refresh(ctx)
		return b.Bytes, b.Node
	}
	return native.Quotas{State: n.state.Meter(), Budget: budget}.Endpoints()
}

// describeMemory is what doctor is told of this node's memory.
func (n *Node) describeMemory() *apiv1.NodeMemory {
	limit, meter := memlimit.Detect(), n.state.Meter()
	m := &apiv1.NodeMemory{
		LimitBytes: limit.Bytes, LimitSource: limit.Source, BudgetBytes: n.opts.stateBudget(), StateBytes: meter.Summary().Bytes,
		Pools: describePools(n.memory),
	}
	m.FullestQuota, m.FullestQuotaRatio = admission.FullestQuota(meter)
	m.Configs = describeConfigs(n.state.Configs(), m.BudgetBytes)
	return m
}

// largestKeys is how many configurations doctor names.
const largestKeys = 3

// describeConfigs is nil without any.
func describeConfigs(view *config.View, budget int64) *apiv1.ConfigMemory {
	if view == nil {
		return nil
	}
	var total, ofNamespace config.Weight
	var largest []*config.Config
	m, namespace := &apiv1.ConfigMemory{HistoryShareBytes: usage.HistoryShare(budget)}, ""
	for c := range view.Stored() {
		if c.Key.Namespace != namespace {
			namespace, ofNamespace = c.Key.Namespace, config.Weight{}
		}
		if total, ofNamespace = total.Plus(c.Weight()), ofNamespace.Plus(c.Weight()); ofNamespace.Total() > m.LargestUsage.Total() {
			m.LargestNamespace, m.LargestUsage = namespace, apiv1.ConfigUsage(ofNamespace)
		}
		largest = append(largest, c)
		slices.SortFunc(largest, config.LargestFirst)
		largest = largest[:min(len(largest), largestKeys)]
	}
	if len(largest) == 0 {
		return nil
	}
	m.ConfigUsage = apiv1.ConfigUsage(total)
	for _, c := range largest {
		m.LargestKeys = append(m.LargestKeys, apiv1.ConfigHolder{
			ConfigKey: apiv1.ConfigKey(c.Key), ConfigUsage: apiv1.ConfigUsage(c.Weight()), Versions: len(c.Versions), Deleted: !c.Live()})
	}
	return m
}

package consumers

import (
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/internal/protocol/sdk"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// KeepsOldList reports whether the consumer's SDK ignores an empty list by default.
func (c *Consumer) KeepsOldList() bool { return !c.Native && sdk.Of(c.Agent).KeepsOldList }

// NeedsServing reports whether it also ignores a list in which nothing Serves.
func (c *Consumer) NeedsServing() bool { return sdk.Of(c.Agent).NeedsServing }

// Serves reports whether consumers call an instance, which may be nil.
func Serves(in *registry.Instance) bool { return Listed(in) && in.Healthy && in.Weight > 0 }

// Ignores reports whether the consumer goes on with its old list when it gets that of a service, which may be nil.
func (c *Consumer) Ignores(s *registry.Service) bool {
	if !c.KeepsOldList() || s == nil {
		return c.KeepsOldList()
	}
	q := registry.Query{Clusters: registry.SplitClusters(c.Clusters)}
	if slices.ContainsFunc(s.Instances(), func(in *registry.Instance) bool { return q.Wants(in) && c.takes(in) }) {
		return false
	}
	// The protect threshold shows unhealthy instances as healthy.
	return !slices.ContainsFunc(registry.SelectV2(s, q).Hosts, func(host registry.Selected) bool { return host.Healthy && host.Weight > 0 })
}

// takes reports whether an instance, which may be nil, makes a list count as not empty.
func (c *Consumer) takes(in *registry.Instance) bool {
	if Serves(in) {
		return true
	}
	return Listed(in) && !c.NeedsServing()
}

// interactive reports whether an agent is curl or a browser. PowerShell and crawlers also call themselves Mozilla.
func interactive(agent string) bool {
	return strings.HasPrefix(agent, "curl/") ||
		strings.HasPrefix(agent, "Mozilla/") && !strings.Contains(agent, "PowerShell") && !strings.Contains(agent, "compatible;")
}

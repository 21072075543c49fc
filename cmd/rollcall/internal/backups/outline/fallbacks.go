package outline

import (
	"maps"
	"slices"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/traffic/fallback"
)

// FallbackChange is a fallback that a restore would set, change or remove. From or To is empty where there is none.
type FallbackChange struct {
	Scope    fallback.Scope
	From, To []string
}

// Fallbacks has the sources of each, by NAMESPACE or NAMESPACE/GROUP.
func (o *Outline) Fallbacks() map[string][]string {
	all := map[string][]string{}
	for scope, r := range o.fallbacks {
		all[scope.String()] = r.Names()
	}
	return all
}

func (o *Outline) fallbackRules() fallback.Rules {
	return fallback.NewRules(slices.Collect(maps.Values(o.fallbacks)))
}

func (c *comparison) fallbacks() {
	if c.backup.globals.Level < command.LevelFallbacks {
		c.rules = c.live.fallbackRules()
		return
	}
	c.rules = c.backup.fallbackRules()
	for _, scope := range keysOf(c.live.fallbacks, c.backup.fallbacks) {
		if from, to := c.live.fallbacks[scope].Names(), c.backup.fallbacks[scope].Names(); !slices.Equal(from, to) {
			c.Fallbacks = append(c.Fallbacks, FallbackChange{scope, from, to})
		}
	}
}

// keepsBorrowing reports whether a service borrows from a live source that the restore leaves alone. The node decides,
// and also leaves out the instances of a service that only the backup's fallback lets borrow.
func (c *comparison) keepsBorrowing(k registry.ServiceKey) bool {
	source, borrows := c.live.sources[k]
	if !borrows || c.Exact || c.live.stale[source.Namespace] {
		return false
	}
	lender := c.live.services[source]
	stays := c.live.mirrors[source.Namespace] != "" || lender != nil && len(lender.inUse) > 0 || c.lasting[source]
	return stays && slices.Contains(slices.Collect(c.rules.Sources(k)), source)
}

func (c *comparison) failedOver() {
	c.lasting = map[registry.ServiceKey]bool{}
	for k, present := range c.live.persistent {
		if present.enabled && c.backup.persistent[k].enabled {
			c.lasting[k.Service] = true
		}
	}
	for k, connection := range c.backup.ephemeral {
		if c.lacks(k, connection) && c.keepsBorrowing(k.Service) {
			c.FailedOver = append(c.FailedOver, k.Service)
		}
	}
	slices.SortFunc(c.FailedOver, registry.ServiceKey.Compare)
	c.FailedOver = slices.Compact(c.FailedOver)
}

package outline

import (
	"slices"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/traffic/standing"
	"github.com/rollcall-io/rollcall/internal/webhook/outbox"
)

// EndedFailovers are the services that borrow now, and whose consumers a restore may leave without a running provider.
type EndedFailovers struct {
	// Emptied would have no serving instance, and no source with one.
	Emptied []registry.ServiceKey
	// Expiring would have only the backup's ephemeral instances, and no source after those.
	Expiring []registry.ServiceKey
	// Displaced would have only the backup's ephemeral instances, although a live source serves.
	Displaced []registry.ServiceKey
}

func (c *comparison) endedFailovers() {
	ended := &c.Failovers
	for _, k := range keysOf(c.live.sources, nil) {
		persistent, ephemeral := c.restoredServing(k)
		sources := slices.DeleteFunc(slices.Collect(c.rules.Sources(k)), func(source registry.ServiceKey) bool { return !c.lends(source, k) })
		hasLiveSource := slices.ContainsFunc(sources, func(source registry.ServiceKey) bool { return !c.live.stale[source.Namespace] })
		switch {
		case persistent:
		case len(sources) == 0 && ephemeral:
			ended.Expiring = append(ended.Expiring, k)
		case len(sources) == 0:
			ended.Emptied = append(ended.Emptied, k)
		case ephemeral && hasLiveSource && c.Exact: // any other restore leaves these instances out
			ended.Displaced = append(ended.Displaced, k)
		}
	}
}

// restoredServing reports which kinds of a service's instances would come from the backup and serve.
func (c *comparison) restoredServing(k registry.ServiceKey) (persistent, ephemeral bool) {
	saved := c.Saved.Service(k)
	if saved == nil || c.backup.mirrors[k.Namespace] != "" {
		return false, false
	}
	for _, shown := range saved.Instances() {
		in, key := shown.Registered(), shown.In(k)
		overlays := c.backup
		if c.drainPins(key) {
			overlays = c.live
		}
		returns := !in.Ephemeral || c.Exact || c.lacks(key, in.Session != "")
		if returns && outbox.Usable(in) && !c.drained(overlays, key) && len(c.drains.Holding(k, shown)) == 0 {
			persistent = persistent || !in.Ephemeral
			ephemeral = ephemeral || in.Ephemeral
		}
	}
	return persistent, ephemeral
}

// lends reports whether a source would serve afterwards. An outline has too little to match a drain with a running
// instance, so only a drain of everything counts against those.
func (c *comparison) lends(source, borrower registry.ServiceKey) bool {
	if slices.ContainsFunc(c.drains.In(source.Namespace), func(r *standing.Rule) bool { return r.Covers(source) && r.Terms[0] == standing.All }) {
		return false
	}
	running, serves := c.live.serving[source]
	if c.live.mirrors[source.Namespace] != "" {
		return serves || c.live.sources[borrower] == source
	}
	persistent, ephemeral := c.restoredServing(source)
	return running && !c.Exact || persistent || ephemeral
}

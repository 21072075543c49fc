package outline

import (
	"maps"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/internal/backup/archive"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/traffic/fallback"
	"github.com/rollcall-io/rollcall/internal/traffic/standing"
)

// Restore says how a backup would be restored.
type Restore struct {
	// Exact is also true below the feature level that knows another restore, whatever was asked for.
	Exact bool
	Asked apiv1.RestoreOptions
	// NowMs is the cluster's time. Overrides that have ended by then do not count.
	NowMs int64
	// Saved has the backup's services. Without it, Changes has no Failovers.
	Saved fallback.Finder
}

// Changes are what a restore would do. The lists are sorted.
type Changes struct {
	// KeepsAccounts says that the cluster's accounts stay. ReplacesAccounts says that the backup's take their place, and differ.
	KeepsAccounts, ReplacesAccounts bool
	// SkipsAccounts says that the cluster's accounts stay, although the backup's differ.
	SkipsAccounts bool
	// Refusal, unless nil, is why the cluster would not take the backup.
	Refusal error
	// Changed, Deleted and Created are configurations.
	Changed, Deleted, Created []config.Key
	// Removed, Enabled and Disabled are persistent instances.
	Removed, Enabled, Disabled []registry.InstanceKey
	// EndedDrains and RevivedDrains are filled in for an exact restore only.
	EndedDrains, RevivedDrains []registry.InstanceKey
	Standing                   StandingDrains
	Fallbacks                  []FallbackChange
	Failovers                  EndedFailovers
	// Switches are those that would get another value, with that value.
	Switches []registry.Pair
	// LostTokens are API tokens that would stop working.
	LostTokens  []string
	Credentials Credentials
	// Others names each further part of the state that differs.
	Others []string

	// SkippedOverrides are those of the backup that would be left out, for a running instance or a drain.
	SkippedOverrides []SkippedOverride
	// FailedOver are services that borrow now, and would go on doing so in place of getting the backup's ephemeral instances.
	FailedOver []registry.ServiceKey
	// SkippedMappings would stay although the backup has them otherwise.
	SkippedMappings []config.Key
	// EndsHold says that listeners would lose the configurations that the backup lacks, and KeepsHold
	// that they would not hear of deletions.
	EndsHold, KeepsHold bool
}

// SkippedOverride is an override of the backup that a restore would leave out.
type SkippedOverride struct {
	Key registry.InstanceKey
	// DrainEnded says that it drains the instance, and that this cluster has ended the drain since.
	DrainEnded bool
}

// ReplacesDrains reports whether an exact restore would end a drain or bring one back.
func (c *Changes) ReplacesDrains() bool { return len(c.EndedDrains)+len(c.RevivedDrains) > 0 }

// None reports whether the cluster has all that the restore would give it.
func (c *Changes) None() bool {
	return len(c.Changed)+len(c.Deleted)+len(c.Created)+len(c.Removed)+len(c.Others)+len(c.Standing.Ended)+len(c.Standing.Set)+len(c.Fallbacks) == 0
}

// Skips reports whether the backup has something that the restore would leave out and an operator may want.
func (c *Changes) Skips() bool {
	return len(c.SkippedOverrides)+len(c.SkippedMappings)+len(c.Standing.Skipped)+len(c.FailedOver) > 0
}

type comparison struct {
	// lasting are the services with an enabled persistent instance that the backup has too.
	lasting map[registry.ServiceKey]bool
	// rules and drains are the fallbacks and standing drains afterwards.
	rules  fallback.Rules
	drains standing.Rules

	Restore
	Changes
	live, backup *Outline
	foreign      bool
	// sameOrigin also holds for a backup from before a recovery.
	sameOrigin bool
}

// Compare follows the rules of a restore in package state. For an exact one, Others leaves out what
// running clients have registered.
func Compare(live, backup *Outline, r Restore) Changes {
	c := comparison{Restore: r, live: live, backup: backup, foreign: live.globals.ClusterID != backup.globals.ClusterID}
	c.sameOrigin = archive.IsOwn(backup.globals.ClusterID, live.globals.ClusterID)
	if backup.globals.Level >= command.LevelConfigs {
		c.configs()
		hold := live.globals.ConfigHold
		c.KeepsHold = hold.AfterRestore(backup.globals.HasHadConfigs()).On()
		c.EndsHold = hold.On() && !c.KeepsHold
	}
	c.KeepsAccounts = archive.KeepsAccounts(backup.side(), live.side(), r.Asked)
	replaceable := !archive.KeepsAccounts(backup.side(), live.side(), apiv1.RestoreOptions{KeepAccounts: new(false)})
	c.SkipsAccounts = c.KeepsAccounts && c.sameOrigin && replaceable && live.accounts != backup.accounts
	if saved := backup.credentials.OrFirstUserOf(&live.credentials); !c.KeepsAccounts && saved.Key != "" {
		c.ReplacesAccounts = live.accounts != backup.accounts
		c.accounts(saved)
	}
	c.other("namespaces, quotas or switches", live.settings != backup.settings)
	for _, saved := range backup.switches {
		if !slices.Contains(live.switches, saved) {
			c.Switches = append(c.Switches, saved)
		}
	}
	c.other("settings of services", c.services())
	c.other("persistent instances", c.persistent())
	c.fallbacks()
	c.failedOver()
	c.other("ephemeral instances", c.neverAdded())
	c.other("overrides", c.overrides())
	c.standingDrains()
	if r.Saved != nil {
		c.endedFailovers()
	}
	c.Refusal = c.fitsMirrors()
	if r.Exact {
		c.replacedDrains()
	}
	return c.Changes
}

func (c *comparison) other(what string, differs bool) {
	if differs {
		c.Others = append(c.Others, what)
	}
}

// keysOf are the keys of two maps, sorted.
func keysOf[K interface {
	comparable
	Compare(K) int
}, V any](a, b map[K]V) []K {
	keys := slices.AppendSeq(slices.Collect(maps.Keys(a)), maps.Keys(b))
	slices.SortFunc(keys, K.Compare)
	return slices.Compact(keys)
}

func (c *comparison) configs() {
	for _, k := range keysOf(c.live.contents, c.backup.contents) {
		switch present, saved := c.live.contents[k], c.backup.contents[k]; {
		case present == nil:
			c.Created = append(c.Created, k)
		case k.IsMapping() && !c.Exact:
			c.mapping(k)
		case saved == nil:
			c.Deleted = append(c.Deleted, k)
		case !maps.Equal(present, saved):
			c.Changed = append(c.Changed, k)
		}
	}
}

func (c *comparison) mapping(k config.Key) {
	present, saved := c.live.mappings[k], c.backup.mappings[k]
	switch {
	case c.foreign && config.JoinMappings(present, saved) != present:
		c.Changed = append(c.Changed, k)
	case saved != "" && slices.ContainsFunc(strings.Split(saved, ","), func(application string) bool {
		return !slices.Contains(strings.Split(present, ","), application)
	}):
		c.SkippedMappings = append(c.SkippedMappings, k)
	}
}

func (c *comparison) kept(k registry.InstanceKey) bool {
	_, found := c.live.ephemeral[k]
	return found && !c.Exact
}

// services allows for those that come and go with their instances.
func (c *comparison) services() (differ bool) {
	for _, k := range keysOf(c.live.services, c.backup.services) {
		switch present, saved := c.live.services[k], c.backup.services[k]; {
		case present == nil:
			differ = differ || saved.manual
		case saved == nil:
			differ = differ || present.manual && len(present.inUse) == 0
		default:
			differ = differ || present.settings != saved.settings || clustersDiffer(present, saved)
		}
	}
	return differ
}

// clustersDiffer allows for those that only the kept instances have.
func clustersDiffer(present, saved *service) (differ bool) {
	for name := range present.clusters {
		differ = differ || !present.inUse[name] && present.cluster(name) != saved.cluster(name)
	}
	for name := range saved.clusters {
		differ = differ || present.cluster(name) != saved.cluster(name)
	}
	return differ
}

// persistent sorts only what it reports, since there are many.
func (c *comparison) persistent() (differ bool) {
	for k := range c.live.persistent {
		if _, found := c.backup.persistent[k]; !found {
			c.Removed = append(c.Removed, k)
		}
	}
	for k, saved := range c.backup.persistent {
		present, found := c.live.persistent[k]
		editDiffers := c.live.edits[k] != c.backup.edits[k] && !c.drainPins(k)
		if present != saved || editDiffers {
			differ = differ || !c.kept(k)
		}
		if found {
			c.switched(k, present, saved)
		}
	}
	for _, keys := range [][]registry.InstanceKey{c.Removed, c.Enabled, c.Disabled} {
		slices.SortFunc(keys, registry.InstanceKey.Compare)
	}
	return differ
}

// neverAdded reports ephemeral instances that a restore would add. They do not count once the cluster has
// had a restore that the backup does not know, which may have been its own: those without a client then time out.
func (c *comparison) neverAdded() bool {
	if last := c.live.globals.LastRestore; last != "" && last != c.backup.globals.LastRestore {
		return false
	}
	for k, connection := range c.backup.ephemeral {
		if c.sameOrigin && c.drainPins(k) && (c.backup.overrides[k].drains || c.backup.edits[k].drains) {
			continue // it would return without its drain
		}
		if c.lacks(k, connection) && !c.keepsBorrowing(k.Service) {
			return true
		}
	}
	return false
}

// lacks reports whether the rules of Apply would add an ephemeral instance of the backup.
func (c *comparison) lacks(k registry.InstanceKey, connection bool) bool {
	present := c.live.services[k.Service]
	return !c.kept(k) && (present == nil || !present.healthy) && (c.foreign || !connection)
}

func (c *comparison) overrides() (differ bool) {
	for _, k := range keysOf(c.live.overrides, c.backup.overrides) {
		_, persistent := c.live.persistent[k]
		_, edited := c.live.edits[k]
		stays := c.kept(k) || edited && !persistent || c.drainPins(k)
		switch saved := c.inForce(c.backup.overrides[k]); {
		case saved == c.inForce(c.live.overrides[k]):
		case c.Exact || !stays:
			differ = true
		case saved != overlay{}:
			c.SkippedOverrides = append(c.SkippedOverrides, SkippedOverride{k, saved.drains && c.sameOrigin && !c.drained(c.live, k)})
		}
	}
	return differ
}

func (c *comparison) inForce(o overlay) overlay {
	if o.until != 0 && o.until <= c.NowMs {
		return overlay{}
	}
	return o
}

// drainPins reports whether a key keeps its present override and edit, so that no drain ends or comes back.
func (c *comparison) drainPins(k registry.InstanceKey) bool {
	if c.Exact {
		return false
	}
	_, saved := c.backup.persistent[k]
	_, present := c.live.persistent[k]
	recreated := saved && !present && !c.kept(k)
	drains := func(o *Outline) bool { return o.overrides[k].drains || c.inForce(o.edits[k]).drains && !recreated }
	return drains(c.live) || c.sameOrigin && drains(c.backup)
}

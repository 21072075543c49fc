package usage

import (
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/config/draft"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/traffic/fallback"
)

// Demand is what a command would add to a state.
type Demand struct {
	// Service is the one that the command is about. Of a namespace's record it has only the namespace.
	Service registry.ServiceKey
	// Adds is what the namespace would gain; it is negative where the namespace would lose.
	Adds registry.Amount
	// Waiting is the size of the claims that would wait behind a new owner.
	Waiting int64
	// Other is what would be added outside any namespace.
	Other int64
	// ConfigNeeds is the part of Other for which a write of configurations can be refused, by namespace. It is
	// nil for other commands.
	ConfigNeeds map[string]int64
	// Revives is what the deleted keys hold that the write touches, by namespace and for "" in all. They cannot give way to it.
	Revives map[string]int64
	// Frees is the weight of the draft that the write publishes. It makes room in the budget, but not under a quota.
	Frees int64

	// Client is who would own what is added, if Owned. Settings, edits and accounts have no owner.
	Client Client
	Owned  bool
	// Largest is the size of the largest instance that the command holds.
	Largest int64
	// Returns is set when the command registers only instances that are there under another owner
	// or have just departed, and none has grown.
	Returns bool
}

// Bytes is the growth of the whole state.
func (d *Demand) Bytes() int64 { return d.Adds.Bytes + d.Waiting + d.Other }

// View is a state that does not change while it is in use.
type View interface {
	// Ledger is the counts of the state.
	Ledger() *Ledger
	// Demand is what a command would add. It is zero for one that has been applied.
	Demand(command.Command) Demand
	// Held is the size of what a client owns: over its session, or else in one service.
	Held(Client, registry.ServiceKey) int64
	// ConfigWeights is what configurations hold.
	ConfigWeights() ConfigWeights
}

// Summary is what the leader reads of a state for every write. It is immutable.
type Summary struct {
	Bytes  int64
	Quotas registry.Quotas
	// Level is the feature level.
	Level     uint32
	Configs   config.Weight
	Hold      config.Hold
	Fallbacks fallback.Rules
}

// WithBorrowers raises the result of Most by what a new service can add in the namespaces that borrow it.
func (s *Summary) WithBorrowers(namespace string, most int64) int64 {
	return most * int64(1+s.Fallbacks.Lends(namespace))
}

// Most bounds the Demand of the frequent commands, in bytes, without reading the state. It is 0 for
// all commands that never grow the state. known is false for the others.
func Most(c command.Command) (namespace string, bytes int64, known bool) {
	const surroundings = NamespaceBytes + SessionBytes
	switch c := command.Open(c).Command.(type) {
	case command.Register:
		bytes = surroundings + NewService(c.Service) + NewCluster(c.Spec.Cluster) + Instance(&c.Spec)
		return c.Service.Namespace, bytes, c.Named == 0
	case command.SessionPublish:
		for i := range c.Specs {
			bytes += NewCluster(c.Specs[i].Cluster) + Instance(&c.Specs[i])
		}
		if bytes > 0 {
			bytes += surroundings + NewService(c.Service)
		}
		return c.Service.Namespace, bytes, true
	case config.Write:
		return "", c.MostWeight(), true
	case command.Update, command.Patch, command.MetadataBatch, command.OverrideSet, command.ServiceMinimum,
		command.ServiceCreate, command.ServiceUpdate, command.ClusterUpdate, command.NamespaceCreate, command.NamespaceUpdate,
		command.UserCreate, command.RoleAdd, command.PermissionAdd, command.PermissionAhead, command.PersonSet, command.TokenCreate, fallback.Rule,
		draft.Change:
		return "", 0, false
	}
	return "", 0, true
}

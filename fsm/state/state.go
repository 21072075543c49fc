// Package state is everything that is replicated, what stands of it in a snapshot file, and
// its digest. It decides nothing: commands change it in fsm. It is pure.
package state

import (
	"maps"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/fsm/table"
	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/limits/usage"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/roster"
	"github.com/rollcall-io/rollcall/internal/traffic/fallback"
	"github.com/rollcall-io/rollcall/internal/traffic/mirror"
	"github.com/rollcall-io/rollcall/internal/traffic/standing"
	"github.com/rollcall-io/rollcall/internal/webhook/outbox"
)

// State is everything that is replicated. All of it stands in a snapshot and, save for
// index and term, in the digest.
type State struct {
	Reg        *registry.State
	Leases     table.Leases
	Tombs      table.Marks[registry.InstanceKey]
	Overrides  table.Overrides
	Edits      table.Edits
	Challenges table.Challenges
	Timeline   Timeline
	Namespaces map[string]registry.Namespace
	Quotas     registry.Quotas // immutable; see SetQuota
	Switches   registry.Switches
	Accounts   *account.Accounts // immutable
	Members    roster.Roster     // immutable; see SetMembers
	Sessions   table.Sessions
	Covered    table.Covered
	Closed     table.Marks[SessionMark]
	Staged     Staged
	Configs    *config.Store // see ReplaceConfig
	Outbox     outbox.Outbox // changed with OutboxDigest
	Globals    codec.Globals
	// StandingDrains are immutable; see ReplaceStandingDrain.
	StandingDrains standing.Rules
	// Fallbacks are immutable; see SetFallbacks.
	Fallbacks fallback.Rules
	// Mirrors, Loans and Keeps are immutable; see SetMirrors, SetLoans and SetKeeps.
	Mirrors mirror.Mirrors
	Loans   mirror.Loans
	Keeps   mirror.Keeps
	// Empty holds the services without instances that were not made by hand; it follows
	// from Reg.
	Empty map[registry.ServiceKey]struct{}
	// Sum is the sum of the hashes of all records, GlobalsHash the part of the globals.
	Sum         Sum
	GlobalsHash Sum
	// Index and Term are those of the last entry applied, of whatever type. Index includes
	// Globals.IndexOffset.
	Index uint64
	Term  uint64

	// ledger follows from the rest; counted are the accounts that it knows.
	ledger  *usage.Ledger
	counted *account.Accounts
	// settledConfigs is Configs without the changes of changedConfigs.
	settledConfigs *config.View
	changedConfigs []config.Key
	// draftBytes is the weight of Configs.Drafts.
	draftBytes int64
}

// New is the state before the first entry.
func New() *State {
	s := &State{
		Reg:        registry.NewState(),
		Tombs:      table.NewMarks(registry.InstanceKey.Compare),
		Overrides:  table.NewOverrides(),
		Edits:      table.NewEdits(),
		Challenges: make(table.Challenges),
		Namespaces: make(map[string]registry.Namespace),
		Switches:   registry.DefaultSwitches(),
		Accounts:   new(account.Accounts),
		Sessions:   table.NewSessions(),
		Covered:    make(table.Covered),
		Closed:     table.NewMarks(SessionMark.Compare),
		Globals:    codec.Globals{Level: 1},
		Empty:      make(map[registry.ServiceKey]struct{}),
		ledger:     usage.NewLedger(),
		Configs:    config.NewStore(),
	}
	s.settledConfigs = s.Configs.Freeze()
	s.Sum.Add(HashOf(codec.AppendSwitches(nil, s.Switches)))
	s.GlobalsHash = HashOf(codec.AppendGlobals(nil, s.Globals))
	s.Sum.Add(s.GlobalsHash)
	return s
}

// Publish puts a service that was edited into the double map. One that borrows must then be linked.
func (s *State) Publish(svc *registry.Service) {
	s.ledger.Service(svc.Key, s.Reg.Publish(svc), svc)
	if svc.Len() == 0 && !svc.Manual && svc.MinInstances == nil && !svc.OnlyBorrows() {
		s.Empty[svc.Key] = struct{}{}
	} else {
		delete(s.Empty, svc.Key)
	}
}

// Shown is the instance of a key as clients see it: under the key's edit and override, and the standing drains.
func (s *State) Shown(k registry.InstanceKey, in *registry.Instance) *registry.Instance {
	return s.StandingDrains.Show(k.Service, in.Under(s.Edits.Get(k), s.Overrides.Get(k)))
}

// Remove drops a service from the double map.
func (s *State) Remove(k registry.ServiceKey) {
	s.ledger.Service(k, s.Reg.Delete(k), nil)
	delete(s.Empty, k)
}

// Records are the namespaces' records, sorted by id.
func (s *State) Records() []registry.Namespace {
	return slices.SortedFunc(maps.Values(s.Namespaces), func(a, b registry.Namespace) int {
		return strings.Compare(a.ID, b.ID)
	})
}

// LeaseOf is the lease that keeps an instance of a service.
func LeaseOf(key registry.ServiceKey, in *registry.Instance) registry.Lease {
	return registry.Lease{
		LeaseRef: in.LeaseRef(), Timeouts: in.Timeouts, Key: in.Address.In(key), Healthy: in.Healthy,
	}
}

// EachLease calls do for every lease in the order of numbers.
func (s *State) EachLease(do func(registry.Lease)) {
	s.Leases.Each(func(slot table.LeaseSlot) { do(LeaseOf(slot.Key, slot.In)) })
}

package state

import (
	"strings"

	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/security/rotation"
)

// Clients remember the indexes and change stamps of a history that a restore or a recovery has cut
// off, and ignore lower ones. These numbers say how far the new history starts ahead. They are
// rules of Apply.
const (
	// indexJump is the least distance from any index that is known.
	indexJump = 1_000_000_000
	// indexesPerMs turns the time into an index, to get above histories that are not known, such as
	// that of another cluster restored from the same file. No log grows as fast.
	indexesPerMs = 100
	// maxTimeIndex keeps indexes exact in JSON numbers, however wrong a clock is.
	maxTimeIndex = 1 << 51
	// stampLeadMs allows for clocks that were ahead.
	stampLeadMs = 2 * 60 * 1000
)

// LogIndex is the position of the last applied entry in Raft's log.
func (s *State) LogIndex() uint64 { return s.Index - s.Globals.IndexOffset }

// Succeed turns the state of a backup into the successor of live, at the same entry of the log. It
// takes over the cluster's id, members, webhooks, mirrors, feature level and time, and what the switch asks for.
// A backup from before configurations or fallbacks says nothing about them, so the cluster keeps its own.
// clockMs is the entry's own time, which the log's may be ahead of. Succeed does not change live, and shares its immutable values.
func (s *State) Succeed(live *State, c command.RestoreSwitch, clockMs int64) {
	foreign, hasConfigs := s.Globals.ClusterID != live.Globals.ClusterID, s.Rules().HasConfigs()
	keepsDrafts := live.Rules().KeepsDrafts() && sameOrigin(s, live)
	s.Unstage()
	s.DropDrafts(func(*config.Draft) bool { return true })
	s.DropDecisions(func(*config.Decision) bool { return true })
	s.SetMembers(live.Members)
	s.adoptLinks(live)
	if c.KeepLive {
		keepClients(s, live, foreign)
	}
	s.restoreStandingDrains(live, c.KeepLive, clockMs)
	if !s.Rules().HasFallbacks() {
		s.SetFallbacks(live.Fallbacks)
	}
	s.chooseSources(live.Globals.LastTime)
	if c.KeepAccounts {
		s.setAccounts(live.Accounts)
	} else if live.Rules().KeepsSigningKey() {
		s.setAccounts(restoredAccounts(s.Accounts, live))
	}
	globals := live.Globals
	if !hasConfigs {
		s.adoptConfigs(live)
	} else if live.Rules().ProtectsEmptyCluster() {
		globals.ConfigHold = globals.ConfigHold.AfterRestore(s.Globals.HasHadConfigs())
	}
	globals = globals.WithConfigsOf(s.Globals)
	globals.DeletedStamp = max(live.highestStamp(), s.Globals.DeletedStamp)
	s.Globals, s.Index, s.Term = globals, max(s.Index, live.Index), live.Term
	s.SkipAhead(globals.LastTime)

	globals = s.Globals
	globals.IndexOffset, globals.LastRestore = s.Index-live.LogIndex(), strings.Clone(c.ID)
	if c.KeepLive && hasConfigs {
		globals.ConfigRevision = s.keepMappings(live, foreign)
	}
	s.setGlobals(globals)
	if keepsDrafts {
		s.keepDrafts(live)
	}
	s.adoptOutbox(live)
}

// restoredAccounts are those of a backup as a restore leaves them. Without an administrator, nobody could administer the
// cluster from another machine.
func restoredAccounts(backup *account.Accounts, live *State) *account.Accounts {
	if live.Rules().KeepsAdministrator() {
		backup = backup.OrFirstUserOf(live.Accounts)
	}
	return rotation.Restored(backup, live.Accounts)
}

// SkipAhead raises the index, and the revision and change stamp of every service, above all that
// clients can have seen by nowMs. The caller makes the log or the index offset follow.
func (s *State) SkipAhead(nowMs int64) {
	byTime := uint64(min(max(nowMs, 0), maxTimeIndex/indexesPerMs)) * indexesPerMs
	s.Index = max(s.Index+indexJump, byTime)
	globals := s.Globals
	// Leads must not add up, or a later restore into another cluster would stay below this one.
	globals.DeletedStamp = nowMs + stampLeadMs
	if highest := s.highestStamp(); highest >= globals.DeletedStamp {
		globals.DeletedStamp = highest + stampLeadMs
	}
	s.setGlobals(globals)

	var record []byte
	for _, namespace := range s.Reg.Namespaces() {
		for _, svc := range s.Reg.Services(namespace) {
			record = codec.AppendService(record[:0], svc)
			s.Sum.Sub(HashOf(record))
			raised := *svc
			raised.Revision, raised.Stamp = s.Index, globals.DeletedStamp
			record = codec.AppendService(record[:0], &raised)
			s.Sum.Add(HashOf(record))
			s.Publish(&raised)
			s.Reg.Link(&raised)
		}
	}
}

func (s *State) highestStamp() int64 {
	stamp := s.Globals.DeletedStamp
	for _, namespace := range s.Reg.Namespaces() {
		for _, svc := range s.Reg.Services(namespace) {
			stamp = max(stamp, svc.Stamp)
		}
	}
	return stamp
}

// setGlobals replaces the globals and updates the digest.
func (s *State) setGlobals(g codec.Globals) {
	s.Sum.Sub(s.GlobalsHash)
	s.Globals, s.GlobalsHash = g, HashOf(codec.AppendGlobals(nil, g))
	s.Sum.Add(s.GlobalsHash)
}

// setAccounts replaces the accounts and updates the digest.
func (s *State) setAccounts(a *account.Accounts) {
	s.Sum.Sub(sumOfAccounts(s.Accounts))
	s.Sum.Add(sumOfAccounts(a))
	s.Accounts = a
}

// sumOfAccounts is the part of the digest that comes from the accounts.
func sumOfAccounts(a *account.Accounts) Sum {
	var sum summer
	writeAccounts(&sum, a)
	writeTokens(&sum, a)
	writePeople(&sum, a)
	writeKeyRing(&sum, a)
	return sum.Sum
}

// summer is a recordSink that keeps only the digest.
type summer struct{ Sum }

func (*summer) Scratch() []byte { return nil }

func (s *summer) Record(r []byte) { s.Add(HashOf(r)) }

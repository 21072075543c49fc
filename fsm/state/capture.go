package state

import (
	"io"
	"slices"

	"github.com/rollcall-io/rollcall/fsm/snapshot"
	"github.com/rollcall-io/rollcall/fsm/table"
	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/roster"
	"github.com/rollcall-io/rollcall/internal/registry/timeline"
	"github.com/rollcall-io/rollcall/internal/traffic/fallback"
	"github.com/rollcall-io/rollcall/internal/traffic/mirror"
	"github.com/rollcall-io/rollcall/internal/traffic/standing"
	"github.com/rollcall-io/rollcall/internal/webhook/outbox"
)

// Capture is the state at one index, by pointers to what is immutable. Raft persists it
// while Apply goes on.
type Capture struct {
	Header     codec.SnapshotHeader
	globals    codec.Globals
	switches   registry.Switches
	reg        *registry.State
	namespaces []registry.Namespace
	tombs      []table.Mark[registry.InstanceKey]
	overrides  []*registry.Override
	edits      []*registry.InstanceEdit
	challenges []registry.Challenge
	events     []*timeline.Event // the newest first
	minutes    []timeline.Minute
	accounts   *account.Accounts
	members    roster.Roster
	sessions   []*registry.Session
	covered    table.Covered
	closed     []table.Mark[SessionMark]
	staged     Staged
	quotas     registry.Quotas
	configs    *config.View
	outbox     []outbox.Record
	standing   standing.Rules
	fallbacks  fallback.Rules
	mirrors    mirror.Mirrors
	loans      mirror.Loans
	keeps      mirror.Keeps
	digest     registry.Digest
}

// Capture captures the state: it copies the maps of services and the lists of tombstones
// and sessions, no service and no instance.
func (s *State) Capture() *Capture {
	return &Capture{
		Header: codec.SnapshotHeader{
			ClusterID: s.Globals.ClusterID, Index: s.Index, Term: s.Term, Level: s.Globals.Level, Time: s.Globals.LastTime,
		},
		globals:    s.Globals,
		switches:   s.Switches,
		reg:        s.Reg.Clone(),
		namespaces: s.Records(),
		tombs:      s.Tombs.Copies(),
		accounts:   s.Accounts,
		members:    s.Members,
		sessions:   s.Sessions.List(),
		overrides:  s.Overrides.List(),
		edits:      s.Edits.List(),
		challenges: s.Challenges.List(),
		events:     s.Timeline.Find(timeline.Query{}),
		minutes:    slices.Clone(s.Timeline.Minutes),
		covered:    s.Covered.Copy(),
		closed:     s.Closed.Copies(),
		staged:     s.Staged,
		quotas:     s.Quotas,
		configs:    s.settledConfigs,
		outbox:     s.Outbox.Records(),
		standing:   s.StandingDrains,
		fallbacks:  s.Fallbacks,
		mirrors:    s.Mirrors,
		loans:      s.Loans,
		keeps:      s.Keeps,
		digest:     s.Sum.Digest(),
	}
}

// Write writes the whole file. The order of records is fixed, so that the same state
// makes the same file.
func (s *Capture) Write(to io.Writer) error {
	w, err := snapshot.NewWriter(to, s.Header)
	if err != nil {
		return err
	}
	err = s.EachRecord(func(record []byte) error {
		w.Record(record)
		return w.Err()
	})
	if err != nil {
		return err
	}
	return w.Finish(s.digest)
}

// EachRecord calls visit for the whole records of the file, in order, until it fails. A record is valid during the call.
func (s *Capture) EachRecord(visit func(record []byte) error) error {
	w := &visitor{visit: visit}
	w.Record(codec.AppendGlobals(w.Scratch(), s.globals))
	w.Record(codec.AppendSwitches(w.Scratch(), s.switches))
	known := s.reg.Namespaces()
	for _, id := range known {
		w.Record(codec.AppendKnown(w.Scratch(), id))
	}
	for _, n := range s.namespaces {
		w.Record(codec.AppendNamespace(w.Scratch(), n))
	}
	for _, id := range known {
		for _, svc := range s.reg.Services(id) {
			w.Record(codec.AppendService(w.Scratch(), svc))
			for _, in := range svc.Instances() {
				w.Record(codec.AppendInstance(w.Scratch(), svc.Key, in))
			}
			if w.err != nil {
				return w.err
			}
		}
	}
	for _, t := range table.SortMarks(s.tombs, registry.InstanceKey.Compare) {
		w.Record(codec.AppendTombstone(w.Scratch(), t.Key, t.Until))
	}
	writeAccounts(w, s.accounts)
	s.writeSessions(w)
	s.writeTimeline(w)
	for _, m := range s.members {
		w.Record(codec.AppendMember(w.Scratch(), m))
	}
	writeTokens(w, s.accounts)
	s.writeClaims(w)
	for _, c := range s.staged {
		w.Record(codec.AppendStagedChunk(w.Scratch(), c))
	}
	for _, q := range s.quotas {
		w.Record(codec.AppendQuota(w.Scratch(), q))
	}
	s.writeConfigs(w)
	writePeople(w, s.accounts)
	for _, r := range s.outbox {
		w.Record(codec.AppendOutbox(w.Scratch(), r))
	}
	for _, r := range s.standing {
		w.Record(codec.AppendStandingDrain(w.Scratch(), r))
	}
	for _, r := range s.fallbacks.All() {
		w.Record(codec.AppendFallback(w.Scratch(), r))
	}
	for i := range s.mirrors {
		w.Record(codec.AppendMirror(w.Scratch(), &s.mirrors[i]))
	}
	for i := range s.loans {
		w.Record(codec.AppendLoan(w.Scratch(), &s.loans[i]))
	}
	for i := range s.keeps {
		w.Record(codec.AppendKeep(w.Scratch(), &s.keeps[i]))
	}
	writeKeyRing(w, s.accounts)
	for _, d := range s.configs.Drafts {
		w.Record(codec.AppendDraft(w.Scratch(), d))
	}
	for _, d := range s.configs.Decisions {
		w.Record(codec.AppendDecision(w.Scratch(), d))
	}
	return w.err
}

// writeClaims writes the edits by key, then the challenges by claim.
func (s *Capture) writeClaims(w recordSink) {
	for _, e := range table.SortEdits(s.edits) {
		w.Record(codec.AppendEdit(w.Scratch(), e))
	}
	for _, c := range table.SortChallenges(s.challenges) {
		w.Record(codec.AppendChallenge(w.Scratch(), c))
	}
}

// writeSessions writes sessions by id, each with what it publishes, then the owners that
// wait by key, then the marks.
func (s *Capture) writeSessions(w recordSink) {
	for _, session := range table.SortSessions(s.sessions) {
		w.Record(codec.AppendSession(w.Scratch(), session))
		for i := range session.Services {
			w.Record(codec.AppendPublication(w.Scratch(), session.ID, &session.Services[i]))
		}
	}
	for _, k := range s.covered.Keys() {
		w.Record(AppendCovered(w.Scratch(), k, s.covered[k]))
	}
	for _, m := range table.SortMarks(s.closed, SessionMark.Compare) {
		w.Record(AppendMark(w.Scratch(), m.Key, m.Until, m.Value))
	}
}

// writeTimeline writes the overrides by key, then events and minutes, the oldest first.
func (s *Capture) writeTimeline(w recordSink) {
	for _, o := range table.SortOverrides(s.overrides) {
		w.Record(codec.AppendOverride(w.Scratch(), o))
	}
	for _, e := range slices.Backward(s.events) {
		w.Record(codec.AppendEvent(w.Scratch(), e))
	}
	for i := range s.minutes {
		w.Record(codec.AppendMinute(w.Scratch(), &s.minutes[i]))
	}
}

// recordSink takes records. Scratch is an empty buffer for the next one.
type recordSink interface {
	Scratch() []byte
	Record([]byte)
}

// visitor is a recordSink that ignores what follows its first error.
type visitor struct {
	visit func([]byte) error
	last  []byte
	err   error
}

func (v *visitor) Scratch() []byte { return v.last[:0] }

func (v *visitor) Record(r []byte) {
	v.last = r
	if v.err == nil {
		v.err = v.visit(r)
	}
}

// writeAccounts writes the records of the accounts, in their own order.
func writeAccounts(w recordSink, a *account.Accounts) {
	for _, u := range a.Users {
		w.Record(codec.AppendUser(w.Scratch(), u))
	}
	for _, b := range a.Bindings {
		w.Record(codec.AppendBinding(w.Scratch(), b))
	}
	for _, p := range a.Permissions {
		w.Record(codec.AppendPermission(w.Scratch(), p))
	}
	if a.Key != "" {
		w.Record(codec.AppendAuthKey(w.Scratch(), a.Key))
	}
}

// writeTokens writes API tokens by name, then log-outs by user.
func writeTokens(w recordSink, a *account.Accounts) {
	for _, t := range a.Tokens {
		w.Record(codec.AppendAPIToken(w.Scratch(), t))
	}
	for _, l := range a.Logouts {
		w.Record(codec.AppendLogouts(w.Scratch(), l))
	}
}

// writePeople writes outside identities by user.
func writePeople(w recordSink, a *account.Accounts) {
	for _, p := range a.People {
		w.Record(codec.AppendPerson(w.Scratch(), p))
	}
}

func writeKeyRing(w recordSink, a *account.Accounts) {
	if !a.Keys.IsZero() {
		w.Record(codec.AppendKeyRing(w.Scratch(), &a.Keys))
	}
}

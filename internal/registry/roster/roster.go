// Package roster holds the replicated records of the cluster's members and the rules for
// changing them without losing the quorum. It is pure, like registry.
package roster

import (
	"fmt"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/internal/registry"
)

// State is what a member is to the cluster. The numbers are stored and never change.
type State uint8

// The states of a record.
const (
	// Absent is no stored state: writing a record with it deletes the record.
	Absent State = iota
	// Voter counts for the quorum.
	Voter
	// Learner has no vote yet. The leader promotes it when it has caught up.
	Learner
	// Demoted has no vote until an operator promotes it. It serves clients.
	Demoted
	// Removed is refused by all members until an operator allows it again.
	Removed
)

// String is the state's name in lower case.
func (s State) String() string {
	return [...]string{"absent", "voter", "learner", "demoted", "removed", "unknown"}[min(s, Removed+1)]
}

// MaxRemoved bounds the number of removed members that a roster remembers.
const MaxRemoved = 256

// Record is the replicated record of one member.
type Record struct {
	ID string
	// Incarnation identifies the member's data directory; Address is its peer address.
	Incarnation string
	Address     string
	State       State
	// Level is the highest feature level that the member's Version knows, 0 when unknown.
	Level   uint32
	Version string
	// Since is when the member entered its state, in milliseconds since 1970.
	Since int64
	// Revision is the log index of the record's last change.
	Revision uint64
}

// Roster is all records in ascending order of ID. It is immutable.
type Roster []Record

func (r Roster) search(id string) (int, bool) {
	return slices.BinarySearchFunc(r, id, func(m Record, id string) int { return strings.Compare(m.ID, id) })
}

// Get returns a member's record; for an unknown id it has that id and the state Absent.
func (r Roster) Get(id string) Record {
	if i, found := r.search(id); found {
		return r[i]
	}
	return Record{ID: id}
}

// With returns the roster after writing all of records, or an error and no roster. Each
// record's Revision must be the stored one, 0 for a new member, else the error is an
// ErrGuardFailed. index and now (milliseconds) are those of the log entry.
func (r Roster) With(records []Record, index uint64, now int64) (Roster, *registry.Error) {
	next := slices.Clone(r)
	for _, m := range records {
		old := next.Get(m.ID)
		if m.ID == "" {
			return nil, registry.Invalid("id", "", "must not be empty")
		}
		if m.Revision != old.Revision {
			return nil, registry.ErrGuardFailed.Because(fmt.Sprintf("member %s has revision %d", m.ID, old.Revision))
		}
		m.Revision, m.Since = index, old.Since
		if m.State != old.State || m.Incarnation != old.Incarnation {
			m.Since = now
		}
		i, found := next.search(m.ID)
		if found {
			next = slices.Delete(next, i, i+1)
		}
		if m.State != Absent {
			next = slices.Insert(next, i, m.Clone())
		}
	}
	if count(next, func(m Record) bool { return m.State == Removed }) > MaxRemoved {
		return nil, refuse("%d removed members are remembered already: forget one with `rollcall members allow ID`",
			MaxRemoved)
	}
	return next, nil
}

// Clone returns the record with texts that share no memory with a log entry or snapshot.
func (m Record) Clone() Record {
	m.ID, m.Incarnation = strings.Clone(m.ID), strings.Clone(m.Incarnation)
	m.Address, m.Version = strings.Clone(m.Address), strings.Clone(m.Version)
	return m
}

// Refusal is what members tell a removed node. The node recognises its removal by this
// text, so the text is part of the peer protocol.
func Refusal(id string) string {
	return "node " + id + " was removed from the cluster; `rollcall members allow " + id + "` lets it back"
}

func refuse(format string, args ...any) *registry.Error {
	return registry.ErrMemberChange.Because(fmt.Sprintf(format, args...))
}

func count[T any](list []T, match func(T) bool) (n int) {
	for _, item := range list {
		if match(item) {
			n++
		}
	}
	return n
}

// Package mirror is the replicated part of links between clusters: the namespaces that mirror another cluster's, and those
// that are lent to one. It is pure, and its checks and bounds are rules of Apply. docs/sites.md describes links for users.
package mirror

import (
	"fmt"
	"hash/crc32"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

const (
	// MaxRecords bounds the mirrors of a cluster, and its loans.
	MaxRecords = 256
	// MaxText bounds each text of a record, in bytes.
	MaxText = 512
	// Copied is the detail of the timeline event that stands for the changes of a service in a Bulk update.
	Copied = "instances changed by its link"
)

// Mirror marks a namespace whose instances only a link writes. Times are milliseconds since 1970, on the leader's clock.
// Apply refuses other writes there, apart from drains and the cleanup of empty services. A restore drops the backup's
// mirrors, and keeps the cluster's mirrors, loans and keeps.
type Mirror struct {
	// Source is the namespace in the other cluster.
	Namespace, Link, Source string
	// Cluster is the id of the other cluster. It is empty before the first response, and when the mirror has expired.
	Cluster string
	// Index says that the mirror has the source's changes up to it, apart from Gaps.
	Index uint64
	// Contact is when the source was last known to have no further change, or 0.
	Contact int64
	// TTLMs is how long after Contact the mirror is emptied.
	TTLMs int64
	// Stale ranks the mirror after the live sources of a fallback.
	Stale bool
	// HoldUntil is when the clients of a source that has lost its data must have returned.
	HoldUntil int64
	Gaps
	// Problem says why the source cannot be read, or what limits the mirror.
	Problem string
}

// Gaps count the instances in which a mirror differs from its source on purpose.
type Gaps struct {
	// Missing instances have found no room, and Outdated ones none for their new metadata.
	Missing, Outdated uint32
	// Held instances are not at the source, and stay until HoldUntil.
	Held uint32
	// In has the Bit of each service with a gap, so that the waits for most others go on.
	In uint64
}

// Bit is one of 64, by the grouped name of a service.
func Bit(grouped string) uint64 { return 1 << (crc32.ChecksumIEEE([]byte(grouped)) % 64) }

// Add counts further gaps.
func (g *Gaps) Add(o Gaps) {
	*g = Gaps{g.Missing + o.Missing, g.Outdated + o.Outdated, g.Held + o.Held, g.In | o.In}
}

// Checked returns a copy that shares no memory with a log entry. The error is an ErrInvalid.
func (m Mirror) Checked() (Mirror, error) {
	err := ownTexts(3, &m.Namespace, &m.Link, &m.Source, &m.Cluster, &m.Problem)
	return m, err
}

// ownTexts copies some texts, of which the first are required.
func ownTexts(required int, texts ...*string) error {
	for i, text := range texts {
		if i < required && *text == "" || len(*text) > MaxText || !registry.Plain(*text) {
			return registry.Invalid("link", *text, fmt.Sprintf("must be plain text of 1 to %d bytes", MaxText))
		}
		*text = strings.Clone(*text)
	}
	return nil
}

// Compare orders mirrors by their namespace.
func (m Mirror) Compare(o Mirror) int { return strings.Compare(m.Namespace, o.Namespace) }

// Refusal is the ErrInvalid for a write to the mirror.
func (m Mirror) Refusal() error {
	return registry.ErrInvalid.Because(fmt.Sprintf("namespace %s is a mirror, and takes no writes but drains: make the change in namespace %s "+
		"of the cluster behind link %s", m.Namespace, m.Source, m.Link))
}

// Mirrors are sorted and immutable.
type Mirrors []Mirror

// Get is the mirror in a namespace.
func (ms Mirrors) Get(namespace string) (Mirror, bool) {
	for i := range ms {
		if ms[i].Namespace == namespace {
			return ms[i], true
		}
	}
	return Mirror{}, false
}

// Has reports whether a namespace is a mirror.
func (ms Mirrors) Has(namespace string) bool {
	_, found := ms.Get(namespace)
	return found
}

// Stale are the namespaces of the stale mirrors.
func (ms Mirrors) Stale() (namespaces []string) {
	for _, m := range ms {
		if m.Stale {
			namespaces = append(namespaces, m.Namespace)
		}
	}
	return namespaces
}

// Reader reads the records of a node's state, without blocking.
type Reader interface {
	Mirrors() Mirrors
	Loans() Loans
	Keeps() Keeps
}

// Update is the command by which a leader writes to mirrors. Without any content it is a barrier.
type Update struct {
	// Term is the only one in which the command takes effect.
	Term uint64
	// Mirrors create or replace records. A new mirror needs a namespace without services or a fallback.
	Mirrors  []Mirror
	Services []Change
	// Bulk makes one timeline event for each service. One for each instance of a first copy would erase the timeline.
	Bulk bool
	// Drop, unless empty, makes a mirror without instances an ordinary namespace again.
	Drop string
}

// Change adds, replaces and removes instances of one service.
type Change struct {
	Key    registry.ServiceKey
	Put    []registry.Spec
	Remove []registry.Address
}

// CommandKind is command.KindMirror.
func (Update) CommandKind() command.Kind { return command.KindMirror }

// With is a copy of a sorted list, with a record added or replaced.
func With[L ~[]R, R interface{ Compare(R) int }](list L, r R) L {
	list = Without(list, r)
	i, _ := slices.BinarySearchFunc(list, r, R.Compare)
	return slices.Insert(list, i, r)
}

// Without is a copy of a list without the record that has the key of r.
func Without[L ~[]R, R interface{ Compare(R) int }](list L, r R) L {
	return slices.DeleteFunc(slices.Clone(list), func(o R) bool { return o.Compare(r) == 0 })
}

package mirror

import (
	"cmp"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// Loan says that another cluster may hold the instances of a namespace, so that waits must ask it. A node renews the loan
// before it responds to the link. One that nobody has renewed for its duration has therefore outlasted the mirror.
type Loan struct {
	Link, Namespace string
	// DurationMs is the mirror's TTL and the time that clients need afterwards.
	DurationMs int64
	// Renewed is the index of the last renewal.
	Renewed uint64
	Expired bool
	// FirstReader is the id of the first cluster that has read it. Any other has been rebuilt, and may not know its consumers yet.
	FirstReader string
}

// Checked returns a copy that shares no memory with a log entry. The error is an ErrInvalid.
func (l Loan) Checked() (Loan, error) {
	err := ownTexts(2, &l.Link, &l.Namespace, &l.FirstReader)
	return l, err
}

// Compare orders loans by link and namespace.
func (l Loan) Compare(o Loan) int {
	return cmp.Or(strings.Compare(l.Link, o.Link), strings.Compare(l.Namespace, o.Namespace))
}

// Loans are sorted and immutable.
type Loans []Loan

// Get is the loan of a namespace to a link.
func (ls Loans) Get(link, namespace string) (Loan, bool) {
	i, found := slices.BinarySearchFunc(ls, Loan{Link: link, Namespace: namespace}, Loan.Compare)
	if !found {
		return Loan{}, false
	}
	return ls[i], true
}

// Lend is the command that creates or renews loans. One that is given as Expired expires instead, unless it has been renewed since.
type Lend struct {
	Loans []Loan
	// Forget removes those that expire.
	Forget bool
}

// CommandKind is command.KindLend.
func (Lend) CommandKind() command.Kind { return command.KindLend }

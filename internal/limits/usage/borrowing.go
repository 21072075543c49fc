package usage

import (
	"iter"
	"maps"
	"strings"

	"github.com/rollcall-io/rollcall/internal/registry"
)

// loanBytes is what a borrowed list takes beside its service. Its instances are the source's.
const loanBytes = 240

// NewBorrower is the size of a service that exists only because it borrows.
func NewBorrower(k registry.ServiceKey) int64 { return NewService(k) + loanBytes }

// Unowned reports whether a service, which may be nil, counts for no quota: it exists only because it borrows, or has done so.
// Otherwise a large source would leave no room for the namespace's own clients.
func Unowned(s *registry.Service) bool {
	return s.OnlyBorrows() || s != nil && s.Len() == 0 && len(s.Clusters) == 0 && !s.Manual && s.MinInstances == nil
}

// Owning is what a namespace gains when it gives one of its services a setting.
func Owning(s *registry.Service) registry.Amount {
	if !Unowned(s) {
		return registry.Amount{}
	}
	return registry.Amount{Services: 1, Bytes: Service(s)}
}

// countService returns what a service, which may be nil, adds to its namespace, and counts the rest as Borrowing.
func (l *Ledger) countService(s *registry.Service, sign int64) registry.Amount {
	switch {
	case s == nil:
		return registry.Amount{}
	case Unowned(s):
		l.Borrowing += sign * Service(s)
		return registry.Amount{}
	}
	return registry.Amount{Services: sign, Bytes: sign * Service(s)}
}

func (l *Ledger) countLoans(namespace string, before, after *registry.Service) {
	was, _ := before.Source()
	is, _ := after.Source()
	if was.Namespace != is.Namespace {
		l.countLoan(namespace, was.Namespace, -1)
		l.countLoan(namespace, is.Namespace, 1)
	}
}

func (l *Ledger) countLoan(namespace, source string, sign int64) {
	if source == "" {
		return
	}
	pair := [2]string{namespace, strings.Clone(source)}
	l.Borrowing += sign * loanBytes
	l.loans[pair] += sign
	if l.loans[pair] == 0 {
		delete(l.loans, pair)
	}
}

// Loans yields the number of services that borrow, by their namespace and that of the source, in no order.
func (l *Ledger) Loans() iter.Seq2[[2]string, int64] { return maps.All(l.loans) } // order-free: the caller collects a map

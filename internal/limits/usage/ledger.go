// Package usage estimates the memory that the replicated state takes, and keeps count of it by
// domain, namespace and client. The counts follow from the state and are not part of it: they are
// in no snapshot and no digest, and Apply never reads them, so the estimates may change between
// releases. The package is pure and not safe for concurrent use.
package usage

import (
	"iter"
	"strings"

	"github.com/rollcall-io/rollcall/internal/registry"
)

// Domain is a part of the state. All domains share one budget.
type Domain int

// The domains.
const (
	// Naming is namespaces with their services, instances, edits and overrides.
	Naming Domain = iota
	// Waiting is the claims that wait behind the owner of an instance.
	Waiting
	// Bookkeeping is sessions, borrowed lists, and the marks of what has left.
	Bookkeeping
	// Access is users, roles, permissions and tokens.
	Access
	// Configs is configurations with their histories and drafts.
	Configs

	domains
)

// String is the domain's name in metrics.
func (d Domain) String() string {
	return [domains]string{"naming", "waiting_claims", "bookkeeping", "accounts", "configs"}[d]
}

// Totals are bytes by domain.
type Totals [domains]int64

// Sum is the size of the state.
func (t *Totals) Sum() (bytes int64) {
	for _, n := range t {
		bytes += n
	}
	return bytes
}

// Ledger holds the counts. Its methods take a sign: 1 for what comes, -1 for what goes.
type Ledger struct {
	Totals Totals
	// Tombstones is their part of Bookkeeping.
	Tombstones int64
	// Borrowing is the part of Bookkeeping that fallbacks and their lists take.
	Borrowing  int64
	Departures Departures

	namespaces map[string]*registry.Amount
	sessions   map[string]int64
	loans      map[[2]string]int64
	groups     groups
}

// NewLedger is the ledger of an empty state.
func NewLedger() *Ledger {
	return &Ledger{namespaces: make(map[string]*registry.Amount), sessions: make(map[string]int64), loans: make(map[[2]string]int64)}
}

// Add changes what a namespace holds.
func (l *Ledger) Add(namespace string, change registry.Amount) {
	if change == (registry.Amount{}) {
		return
	}
	held := l.namespaces[namespace]
	if held == nil {
		held = new(registry.Amount)
		l.namespaces[strings.Clone(namespace)] = held
		l.Totals[Naming] += NamespaceBytes
	}
	*held = held.Plus(change)
	l.Totals[Naming] += change.Bytes
	if *held == (registry.Amount{}) {
		delete(l.namespaces, namespace)
		l.Totals[Naming] -= NamespaceBytes
	}
}

// AddBytes changes the bytes that a namespace holds.
func (l *Ledger) AddBytes(namespace string, bytes int64) {
	l.Add(namespace, registry.Amount{Bytes: bytes})
}

// Instance counts an instance as its client registered it.
func (l *Ledger) Instance(namespace string, in *registry.Instance, sign int64) {
	bytes := sign * Instance(&in.Spec)
	l.Add(namespace, registry.Amount{Instances: sign, Bytes: bytes})
	l.groups.add(ClientOf(in), bytes)
	if in.Session == "" {
		return
	}
	if held := l.sessions[in.Session] + bytes; held != 0 {
		l.sessions[in.Session] = held
	} else {
		delete(l.sessions, in.Session)
	}
}

// Service counts the replacement of a service, apart from its instances. Either may be nil.
func (l *Ledger) Service(k registry.ServiceKey, before, after *registry.Service) {
	l.Add(k.Namespace, l.countService(before, -1).Plus(l.countService(after, 1)))
	l.countLoans(k.Namespace, before, after)
}

// Namespace is what a namespace holds.
func (l *Ledger) Namespace(id string) registry.Amount {
	if held := l.namespaces[id]; held != nil {
		return *held
	}
	return registry.Amount{}
}

// Namespaces yields the namespaces that hold anything, in no order.
func (l *Ledger) Namespaces() iter.Seq2[string, registry.Amount] {
	return func(yield func(string, registry.Amount) bool) {
		for id, held := range l.namespaces { // order-free: the caller sorts
			if !yield(id, *held) {
				return
			}
		}
	}
}

// Session is the size of the instances that a session owns.
func (l *Ledger) Session(id string) int64 { return l.sessions[id] }

// Groups is what the groups of a client hold: all clients at its address, and those of them that
// run the same program as the same user.
func (l *Ledger) Groups(c Client) (address, program int64) { return l.groups.of(c) }

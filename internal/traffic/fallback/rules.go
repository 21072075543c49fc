package fallback

import (
	"cmp"
	"fmt"
	"iter"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/webhook/outbox"
)

const (
	// MaxBorrowers bounds the rules that name one namespace as a source, since each change there updates all its borrowers.
	MaxBorrowers = 64
	// MaxRules bounds the rules of a cluster.
	MaxRules = 1024
)

// Rules are all fallbacks of a cluster. They are immutable, and the zero value has none.
type Rules struct {
	all     []*Rule // sorted by scope
	byScope map[Scope]*Rule
	// byLender has, for a namespace, the sources in it, in the order of their rules.
	byLender map[string][]edge
	// stale are the mirrors whose source cannot be read.
	stale []string
}

type edge struct {
	rule   *Rule
	lender Scope
}

// Reader reads the rules of a node's state, without blocking.
type Reader interface{ Fallbacks() Rules }

// Finder has the services that rules choose from. One that does not exist is nil.
type Finder interface {
	Service(registry.ServiceKey) *registry.Service
}

// Lister has the services of a namespace, sorted by key.
type Lister interface {
	Services(namespace string) []*registry.Service
}

// NewRules takes over rules with distinct scopes.
func NewRules(all []*Rule) Rules {
	if len(all) == 0 {
		return Rules{}
	}
	slices.SortFunc(all, func(a, b *Rule) int { return a.Compare(b.Scope) })
	rs := Rules{all: all, byScope: make(map[Scope]*Rule, len(all)), byLender: map[string][]edge{}}
	for _, r := range all {
		rs.byScope[r.Scope] = r
		for _, lender := range r.Lenders() {
			rs.byLender[lender.Namespace] = append(rs.byLender[lender.Namespace], edge{r, lender})
		}
	}
	return rs
}

// WithStale ranks the sources in some namespaces after all others.
func (rs Rules) WithStale(namespaces []string) Rules {
	rs.stale = namespaces
	return rs
}

// Stale reports whether a namespace is among those of WithStale.
func (rs Rules) Stale(namespace string) bool { return slices.Contains(rs.stale, namespace) }

// All is sorted by scope. Do not modify it.
func (rs Rules) All() []*Rule { return rs.all }

// Get is the rule of exactly that scope, or nil.
func (rs Rules) Get(s Scope) *Rule { return rs.byScope[s] }

// Has reports whether a rule is in force as it is; one without sources is, if its scope has none.
func (rs Rules) Has(r *Rule) bool { return slices.Equal(rs.Get(r.Scope).Names(), r.Names()) }

// With replaces the rule of a scope, or removes it. Beyond a limit, the error is an ErrInvalid.
func (rs Rules) With(r *Rule) (Rules, error) {
	all := slices.DeleteFunc(slices.Clone(rs.all), func(o *Rule) bool { return o.Scope == r.Scope })
	if len(r.Sources) > 0 {
		all = append(all, r)
	}
	if len(all) > MaxRules {
		return rs, registry.Invalid("namespace", r.String(), fmt.Sprintf("the cluster has %d fallbacks, which is the limit: remove those that are unused", MaxRules))
	}
	next := NewRules(all).WithStale(rs.stale)
	for _, source := range r.Sources {
		borrowers := slices.CompactFunc(slices.Clone(next.byLender[source.Namespace]), func(a, b edge) bool { return a.rule == b.rule })
		if len(borrowers) > MaxBorrowers {
			return rs, registry.Invalid("source", source.Namespace, fmt.Sprintf("is the source of %d fallbacks, which is the limit: remove the fallbacks that are unused", MaxBorrowers))
		}
	}
	return next, nil
}

// Changed is the webhook event for a scope whose rule differs.
func Changed(s Scope, before, after Rules) outbox.Event {
	return outbox.Event{
		Kind: outbox.ServiceSwitched, Namespace: s.Namespace, Group: s.Group,
		From: strings.Join(before.Get(s).Names(), ","), To: strings.Join(after.Get(s).Names(), ","),
	}
}

// Lends bounds the borrowers of any one service in a namespace.
func (rs Rules) Lends(namespace string) int { return len(rs.byLender[namespace]) }

// BorrowingNamespaces are those with a rule that names a source in a namespace. They are sorted.
func (rs Rules) BorrowingNamespaces(lender string) (ids []string) {
	for _, e := range rs.byLender[lender] {
		ids = append(ids, e.rule.Namespace)
	}
	return slices.Compact(ids)
}

// MayBorrow reports whether any rule could apply to a service.
func MayBorrow(k registry.ServiceKey) bool { return !reserved(k.Group()) }

// For is the rule that applies to a service, or nil. That of its group replaces that of its namespace.
func (rs Rules) For(k registry.ServiceKey) *Rule {
	if len(rs.all) == 0 {
		return nil
	}
	group := k.Group()
	if r := rs.byScope[Scope{k.Namespace, group}]; r != nil || reserved(group) {
		return r
	}
	return rs.byScope[Scope{Namespace: k.Namespace}]
}

// Sources yields the services that k may borrow from, in the order of preference.
func (rs Rules) Sources(k registry.ServiceKey) iter.Seq[registry.ServiceKey] {
	return func(yield func(registry.ServiceKey) bool) {
		r := rs.For(k)
		for i := 0; r != nil && i < len(r.Sources) && yield(r.Sources[i].namesake(k)); {
			i++
		}
	}
}

// Borrowers yields the services that may borrow from k, whether they do so now or not.
func (rs Rules) Borrowers(k registry.ServiceKey) iter.Seq[registry.ServiceKey] {
	return func(yield func(registry.ServiceKey) bool) {
		for borrower := range rs.BorrowersWithRules(k) {
			if !yield(borrower) {
				return
			}
		}
	}
}

// BorrowersWithRules is Borrowers, each with the rule that applies to it.
func (rs Rules) BorrowersWithRules(k registry.ServiceKey) iter.Seq2[registry.ServiceKey, *Rule] {
	return func(yield func(registry.ServiceKey, *Rule) bool) {
		for _, e := range rs.byLender[k.Namespace] {
			if !e.lender.Covers(k) {
				continue
			}
			if borrower := e.rule.namesake(k); rs.For(borrower) == e.rule && !yield(borrower, e.rule) {
				return
			}
		}
	}
}

// WithBorrowers is some services and all that may borrow from them, sorted and distinct.
func (rs Rules) WithBorrowers(keys []registry.ServiceKey) []registry.ServiceKey {
	all := slices.Clone(keys)
	for _, k := range keys {
		all = slices.AppendSeq(all, rs.Borrowers(k))
	}
	return distinct(all)
}

// Choose is the service that k borrows from, or the zero key if it serves itself or nobody does. Only a source's own
// instances count, so rules form no chains or loops.
func (rs Rules) Choose(k registry.ServiceKey, c Finder) registry.ServiceKey {
	r := rs.For(k)
	if r == nil {
		return registry.ServiceKey{}
	}
	return rs.ChooseBy(r, k, c.Service(k), c)
}

// ChooseBy is Choose for a caller that has the rule of k and its own service. Either may be nil.
func (rs Rules) ChooseBy(r *Rule, k registry.ServiceKey, own *registry.Service, c Finder) (stale registry.ServiceKey) {
	if r != nil && !outbox.Serves(own) {
		for _, scope := range r.Sources {
			switch source := c.Service(scope.namesake(k)); {
			case !outbox.Serves(source):
			case rs.Stale(scope.Namespace):
				stale = cmp.Or(stale, source.Key)
			default:
				return source.Key
			}
		}
	}
	return stale
}

// Candidates are the services in a scope that borrow now, or have a namesake in a source under these rules. They are sorted.
func (rs Rules) Candidates(s Scope, c Lister) (keys []registry.ServiceKey) {
	for _, svc := range c.Services(s.Namespace) {
		if _, borrows := svc.Source(); borrows && s.Covers(svc.Key) {
			keys = append(keys, svc.Key)
		}
	}
	r := rs.For(registry.ServiceKey{Namespace: s.Namespace, Grouped: s.Group})
	if r == nil {
		return keys
	}
	for _, lender := range r.Lenders() {
		for _, svc := range c.Services(lender.Namespace) {
			if k := r.namesake(svc.Key); lender.Covers(svc.Key) && s.Covers(k) {
				keys = append(keys, k)
			}
		}
	}
	return distinct(keys)
}

func distinct(keys []registry.ServiceKey) []registry.ServiceKey {
	slices.SortFunc(keys, registry.ServiceKey.Compare)
	return slices.Compact(keys)
}

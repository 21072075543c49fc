package config

import (
	"cmp"
	"iter"
	"maps"
	"slices"
	"strings"

	"github.com/tidwall/btree"
)

// Scope is a part of the configurations.
type Scope struct {
	// Namespace is empty for the whole cluster.
	Namespace string
	// OnlyHistory leaves out the present contents.
	OnlyHistory bool
}

// Bound is the weight up to which a write may fill a scope. Spare versions go to keep it.
type Bound struct {
	Scope
	Bytes int64
	// Purges lets the oldest deleted keys go too, once nothing is spare.
	Purges bool
}

// holdings know who holds how much.
type holdings struct {
	total      Weight
	namespaces map[string]Weight
	// inCluster and inNamespace hold the keys with spare versions, in the order in which they lose them.
	inCluster, inNamespace *btree.BTreeG[*Config]
}

func newHoldings() holdings {
	return holdings{
		namespaces: make(map[string]Weight),
		inCluster:  btree.NewBTreeGOptions(func(a, b *Config) bool { return givesWay(a, b) < 0 }, unlocked),
		inNamespace: btree.NewBTreeGOptions(func(a, b *Config) bool {
			return cmp.Or(strings.Compare(a.Key.Namespace, b.Key.Namespace), givesWay(a, b)) < 0
		}, unlocked),
	}
}

// givesWay puts keys with spare repeats or returns first, so that those never push out another version, and then
// the largest holders.
func givesWay(a, b *Config) int {
	switch {
	case a.hasSpareEquals == b.hasSpareEquals:
		return cmp.Or(cmp.Compare(b.weight.Spare, a.weight.Spare), a.Key.Compare(b.Key))
	case a.hasSpareEquals:
		return -1
	}
	return 1
}

func (h *holdings) replace(r Replacement) {
	if r.Before.Weight().Spare > 0 {
		h.inCluster.Delete(r.Before)
		h.inNamespace.Delete(r.Before)
	}
	if r.After.Weight().Spare > 0 {
		h.inCluster.Set(r.After)
		h.inNamespace.Set(r.After)
	}
	change := r.After.Weight().Minus(r.Before.Weight())
	h.total = h.total.Plus(change)
	if held := h.namespaces[r.Key.Namespace].Plus(change); held == (Weight{}) {
		delete(h.namespaces, r.Key.Namespace)
	} else {
		h.namespaces[strings.Clone(r.Key.Namespace)] = held
	}
}

// Weight is that of a namespace, or for "" of the cluster.
func (h *holdings) Weight(namespace string) Weight {
	if namespace == "" {
		return h.total
	}
	return h.namespaces[namespace]
}

// Weights yields the namespaces that hold anything, in no order.
func (h *holdings) Weights() iter.Seq2[string, Weight] { return maps.All(h.namespaces) }

func (h *holdings) held(s Scope) int64 {
	if s.OnlyHistory {
		return h.Weight(s.Namespace).History
	}
	return h.Weight(s.Namespace).Total()
}

// Ceilings raises bounds to what their scopes hold, so that a write frees no more than it adds.
func (h *holdings) Ceilings(bounds []Bound) []Bound {
	bounds = slices.Clone(bounds)
	for i, b := range bounds {
		bounds[i].Bytes = max(b.Bytes, h.held(b.Scope))
	}
	return bounds
}

// Excess yields trimmings until a bound holds or nothing is spare. The caller carries out each before it
// takes the next. With onlyEquals no text goes.
func (h *holdings) Excess(b Bound, onlyEquals bool) iter.Seq[Replacement] {
	return func(yield func(Replacement) bool) {
		for h.held(b.Scope) > b.Bytes {
			c := h.first(b.Namespace)
			if c == nil || onlyEquals && !c.hasSpareEquals || !yield(Replacement{c.Key, c, c.trimmed(c.nextCut())}) {
				return
			}
		}
	}
}

// first is the key that gives way next in a namespace, or for "" in the cluster; nil if none can.
func (h *holdings) first(namespace string) (first *Config) {
	if namespace == "" {
		first, _ = h.inCluster.Min()
		return first
	}
	least := &Config{Key: Key{Namespace: namespace}, hasSpareEquals: true, weight: Weight{Spare: 1 << 62}}
	h.inNamespace.Ascend(least, func(c *Config) bool {
		if c.Key.Namespace == namespace {
			first = c
		}
		return false
	})
	return first
}

// KeepsTexts reports whether a plan adds nothing but versions with the text of the one before, and no larger attributes.
func KeepsTexts(plan []Replacement) bool {
	return !slices.ContainsFunc(plan, func(r Replacement) bool {
		return r.After != nil && slices.ContainsFunc(r.After.Versions, func(v *Version) bool {
			if r.Before.Version(v.Revision) != nil {
				return false
			}
			before := r.After.Before(v)
			return before == nil || !before.sameText(v) || v.Size() > before.Size()
		})
	})
}

// Cut is what a Trim would do to one key.
type Cut struct {
	Replacement
	// Through is for the Op.
	Through uint64
}

// PlanTrim works out the cuts that bring the history of some keys down to a weight, in the order of keys.
func PlanTrim(configs iter.Seq[*Config], keep int64) (cuts []Cut) {
	h, planned := newHoldings(), make(map[Key]*Cut)
	for c := range configs {
		h.replace(Replacement{Key: c.Key, After: c})
	}
	for r := range h.Excess(Bound{Scope: Scope{OnlyHistory: true}, Bytes: keep}, false) {
		if planned[r.Key] == nil {
			planned[r.Key] = &Cut{Replacement: r}
		}
		cut := planned[r.Key]
		cut.After, cut.Through = r.After, max(cut.Through, r.Before.nextCut())
		h.replace(r)
	}
	for _, k := range slices.SortedFunc(maps.Keys(planned), Key.Compare) {
		cuts = append(cuts, *planned[k])
	}
	return cuts
}

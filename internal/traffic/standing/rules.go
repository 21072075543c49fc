package standing

import (
	"cmp"
	"fmt"
	"slices"
	"sort"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

const (
	// MaxInNamespace bounds the rules of one namespace, since every registration there evaluates them.
	MaxInNamespace = 32
	// MaxRules bounds those of all namespaces.
	MaxRules = 4096
)

// Rule is a standing drain. Its selector is its identity. It is immutable once published.
type Rule struct {
	Selector
	Reason, Author string
	// Until is when the leader ends it, in milliseconds since 1970; 0 means never.
	Until int64
	// Since and Index are the time and index of the entry that began it. A new reason or time limit keeps them.
	Since int64
	Index uint64
}

// Change is the command that sets the rule of a selector, or with End removes it. Since and Index are ignored.
type Change struct {
	Rule
	End bool
}

// CommandKind is command.KindStandingDrain.
func (Change) CommandKind() command.Kind { return command.KindStandingDrain }

// NewRule checks a rule and returns a copy with a parsed selector. The error is an ErrInvalid.
func NewRule(r Rule) (_ *Rule, err error) {
	r.Selector, err = Parse(r.Selector)
	r.Reason, r.Author = strings.Clone(r.Reason), strings.Clone(r.Author)
	// Reason, author and time limit have the bounds of any other drain.
	anywhere := registry.InstanceKey{Service: registry.NewServiceKey("", "", All), Cluster: registry.DefaultCluster, IP: "localhost"}
	terms := registry.Override{Key: anywhere, Enabled: new(false), Reason: r.Reason, Author: r.Author, Until: r.Until}
	return &r, cmp.Or(err, registry.ValidateOverride(terms))
}

// Label is the rule's name with its reason, such as "metadata.zone=a (power work)".
func (r *Rule) Label() string {
	if r.Reason == "" {
		return r.String()
	}
	return r.String() + " (" + r.Reason + ")"
}

// Expired reports whether the rule ends at or before now, in milliseconds since 1970.
func (r *Rule) Expired(now int64) bool { return r.Until != 0 && r.Until <= now }

// Bytes estimates the rule's memory.
func (r *Rule) Bytes() int64 {
	const ruleBytes, termBytes = 192, 160
	return int64(ruleBytes + termBytes*len(r.Terms) + len(r.Namespace) + 2*len(r.Label()) + len(r.Author))
}

// Rules are immutable and sorted by selector.
type Rules []*Rule

// Source reads the rules of a node's state, without blocking.
type Source interface{ StandingDrains() Rules }

// In is the rules of one namespace.
func (rs Rules) In(namespace string) Rules {
	rs = rs[sort.Search(len(rs), func(i int) bool { return rs[i].Namespace >= namespace }):]
	return rs[:sort.Search(len(rs), func(i int) bool { return rs[i].Namespace != namespace })]
}

// Namespaces lists those that have a rule.
func (rs Rules) Namespaces() (ids []string) {
	for _, r := range rs {
		ids = append(ids, r.Namespace)
	}
	return slices.Compact(ids)
}

func (rs Rules) search(s *Selector) (int, bool) {
	return slices.BinarySearchFunc(rs, s, (*Rule).Compare)
}

// Get is the rule of a parsed selector, or nil.
func (rs Rules) Get(s *Selector) *Rule {
	if i, found := rs.search(s); found {
		return rs[i]
	}
	return nil
}

// With adds a rule whose selector has none.
func (rs Rules) With(r *Rule) Rules {
	i, _ := rs.search(&r.Selector)
	return slices.Concat(rs[:i], Rules{r}, rs[i:])
}

// Without leaves out the rule of a selector, if there is one.
func (rs Rules) Without(s *Selector) Rules {
	if i, found := rs.search(s); found {
		return slices.Concat(rs[:i], rs[i+1:])
	}
	return rs
}

// Room returns an ErrInvalid if the rule of a selector would be one too many.
func (rs Rules) Room(s *Selector) error {
	switch {
	case rs.Get(s) != nil:
		return nil
	case len(rs.In(s.Namespace)) >= MaxInNamespace:
		return registry.Invalid("namespace", s.Namespace, fmt.Sprintf("has %d standing drains, which is the limit: end one, or give one selector several values", MaxInNamespace))
	case len(rs) >= MaxRules:
		return registry.Invalid("selector", s.String(), fmt.Sprintf("the cluster has %d standing drains, which is the limit: end those that are unused", MaxRules))
	}
	return nil
}

// Due is the first rule that has expired, or nil.
func (rs Rules) Due(now int64) *Rule {
	if i := slices.IndexFunc(rs, func(r *Rule) bool { return r.Expired(now) }); i >= 0 {
		return rs[i]
	}
	return nil
}

// Holding lists the rules that match an instance, which may be nil. One that is also disabled otherwise counts.
func (rs Rules) Holding(k registry.ServiceKey, in *registry.Instance) (holding Rules) {
	c := candidate{Instance: in}
	for _, r := range rs.In(k.Namespace) {
		if in != nil && r.Covers(k) && r.matches(&c) {
			holding = append(holding, r)
		}
	}
	return holding
}

// Show takes an instance under its edit and override, and disables it if a rule matches. Nothing exempts an instance.
func (rs Rules) Show(k registry.ServiceKey, in *registry.Instance) *registry.Instance {
	if len(rs) == 0 {
		return in
	}
	c := candidate{Instance: in}
	for _, r := range rs.In(k.Namespace) {
		if r.matches(&c) && r.Covers(k) {
			return in.Withheld()
		}
	}
	return in
}

// Labels joins those of the rules.
func (rs Rules) Labels() string {
	labels := make([]string, len(rs))
	for i, r := range rs {
		labels[i] = r.Label()
	}
	return strings.Join(labels, " and ")
}

// Describe is Labels with the authors, and the time that is left at now.
func (rs Rules) Describe(now int64) string {
	texts := make([]string, len(rs))
	for i, r := range rs {
		limit := "without a time limit"
		if r.Until != 0 {
			limit = "for another " + max(time.UnixMilli(r.Until).Sub(time.UnixMilli(now)), 0).Round(time.Second).String()
		}
		texts[i] = r.Label() + ", by " + cmp.Or(r.Author, "unknown") + ", " + limit
	}
	return strings.Join(texts, "; and ")
}

// Released is a shown instance as it would be without any rule.
func Released(in *registry.Instance) *registry.Instance {
	if !in.IsWithheld() {
		return in
	}
	return in.Under(in.Edit(), in.Override())
}

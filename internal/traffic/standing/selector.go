// Package standing describes standing drains: rules that keep every instance that a selector matches out of traffic,
// also those that register later. It is pure. Parse, matching, the limits, a rule's label and Restore are rules of Apply.
package standing

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/internal/registry"
)

// The limits of a selector.
const (
	MaxTerms     = 16
	MaxTermBytes = 1024 // of all terms together
)

// All is the term that matches every instance. It must be spelled out, so that a forgotten term drains nothing.
const All = "all"

// Selector chooses instances in one namespace. It matches nothing until it has passed Parse.
type Selector struct {
	// Group and Service narrow it unless they are empty.
	Namespace, Group, Service string
	// Terms are All, or texts such as network!=10.0.0.0/8, cluster=east and metadata.zone=a. All must hold, except
	// that terms which give the same field a value are alternatives.
	Terms []string

	conditions []condition
}

// Parse checks a selector and returns its canonical form, which shares no memory with it. The error is an ErrInvalid.
func Parse(given Selector) (Selector, error) {
	s, err := parseScope(given)
	if err := cmp.Or(err, checkSize(given.Terms)); err != nil {
		return Selector{}, err
	}
	if slices.Equal(given.Terms, []string{All}) {
		s.Terms, s.conditions = []string{All}, []condition{{field: anything}}
		return s, nil
	}
	for _, text := range given.Terms {
		t, err := parseTerm(strings.Clone(text))
		if err == nil {
			err = s.add(t)
		}
		if err != nil {
			return Selector{}, registry.Invalid("selector", text, err.Error())
		}
	}
	slices.Sort(s.Terms)
	s.Terms = slices.Compact(s.Terms)
	return s, checkSize(s.Terms) // an address has become a network
}

func parseScope(given Selector) (s Selector, err error) {
	if strings.Contains(given.Group+"@", "@@") {
		return s, registry.Invalid("group", given.Group, "must not contain @@ or end with @")
	}
	key := registry.NewServiceKey(given.Namespace, given.Group, cmp.Or(given.Service, All))
	s.Namespace, s.Group = strings.Clone(key.Namespace), strings.Clone(given.Group)
	if given.Service != "" {
		s.Group, s.Service = strings.Clone(key.Group()), strings.Clone(key.FullName())
	}
	if strings.Contains(s.Service, "@@") { // or the next Parse would split the name again
		s.Service = strings.Clone(key.Grouped)
	}
	return s, registry.ValidateServiceKey(key)
}

func checkSize(terms []string) error {
	bytes := 0
	for _, t := range terms {
		bytes += len(t)
	}
	switch {
	case len(terms) == 0:
		return registry.Invalid("selector", "", "needs a term such as metadata.zone=a, or all")
	case len(terms) > MaxTerms || bytes > MaxTermBytes:
		return registry.Invalid("selector", fmt.Sprintf("%d terms of %d bytes", len(terms), bytes),
			fmt.Sprintf("may have %d terms and %d bytes", MaxTerms, MaxTermBytes))
	}
	return nil
}

// add joins a term to the condition of its field.
func (s *Selector) add(t term) error {
	opposite := t
	opposite.negated = !t.negated
	if slices.Contains(s.Terms, opposite.String()) {
		return fmt.Errorf("contradicts %s", opposite)
	}
	s.Terms = append(s.Terms, t.String())
	i := slices.IndexFunc(s.conditions, func(c condition) bool { return c.field == t.field && c.key == t.key && c.negated == t.negated })
	if i < 0 {
		i, s.conditions = len(s.conditions), append(s.conditions, condition{field: t.field, key: t.key, negated: t.negated})
	}
	s.conditions[i].add(t)
	return nil
}

// Covers reports whether a service lies in the selector's namespace, group and service.
func (s *Selector) Covers(k registry.ServiceKey) bool {
	return k.Namespace == s.Namespace && (s.Group == "" || s.Group == k.Group()) && (s.Service == "" || s.Name() == k.FullName())
}

// Name is that of the selector's service without its group, or "".
func (s *Selector) Name() string { return registry.ServiceKey{Grouped: s.Service}.FullName() }

// Matches reports whether the terms hold for an instance of a covered service. Pass it with its edit and override.
func (s *Selector) Matches(in *registry.Instance) bool { return s.matches(&candidate{Instance: in}) }

func (s *Selector) matches(c *candidate) bool {
	for i := range s.conditions {
		if !s.conditions[i].holds(c) {
			return false
		}
	}
	return len(s.conditions) > 0
}

// Compare orders selectors. Two that are equal name the same rule.
func (s *Selector) Compare(o *Selector) int {
	return cmp.Or(strings.Compare(s.Namespace, o.Namespace), strings.Compare(s.Group, o.Group), strings.Compare(s.Service, o.Service),
		slices.Compare(s.Terms, o.Terms))
}

// Joined is the terms with commas between them. No term contains one.
func (s *Selector) Joined() string { return strings.Join(s.Terms, ",") }

// String is the name of a rule within its namespace, such as "metadata.zone=a in group shop".
func (s *Selector) String() string {
	switch {
	case s.Service != "":
		return s.Joined() + " in service " + s.Group + "@@" + s.Name()
	case s.Group != "":
		return s.Joined() + " in group " + s.Group
	}
	return s.Joined()
}

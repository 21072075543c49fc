package nativeconfigs

import (
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/config/configservice"
	"github.com/rollcall-io/rollcall/internal/observe/mistakes"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// Namespaces are those of the registry. They are safe for concurrent use.
type Namespaces interface {
	// NamespaceIDs are those that have services.
	NamespaceIDs() []string
	Namespaces() []registry.Namespace
}

// targets describes the namespaces that one request changes.
type targets struct {
	state   configservice.View
	lent    func(namespace string) bool
	records []registry.Namespace
	// names holds the display name, or "", of each namespace that has a record or services.
	names map[string]string
	// all holds every namespace by its id in lower case. It is made for the first new one.
	all  map[string]string
	at   map[string]int
	seen []apiv1.ConfigTarget
}

func (h handlers) newTargets(state configservice.View) *targets {
	t := &targets{state: state, lent: h.lent, records: h.namespaces.Namespaces(), names: map[string]string{registry.DefaultNamespace: ""}, at: map[string]int{}, seen: []apiv1.ConfigTarget{}}
	for _, id := range h.namespaces.NamespaceIDs() {
		t.names[id] = ""
	}
	for _, record := range t.records {
		t.names[record.ID] = record.Name
	}
	return t
}

func (t *targets) of(id string) apiv1.ConfigTarget {
	if i, seen := t.at[id]; seen {
		return t.seen[i]
	}
	name, known := t.names[id]
	target := apiv1.ConfigTarget{ID: id, New: !known && !t.state.Inhabited(id), Lent: t.lent(id), NameOf: mistakes.NamespacesNamed(t.records, id)}
	if name != id {
		target.Name = name
	}
	if target.New {
		target.SimilarTo = t.byLowerCase()[strings.ToLower(id)]
	}
	t.at[id], t.seen = len(t.seen), append(t.seen, target)
	return target
}

func (t *targets) byLowerCase() map[string]string {
	if t.all == nil {
		ids := t.state.Namespaces()
		for id := range t.names {
			ids = append(ids, id)
		}
		slices.Sort(ids)
		t.all = make(map[string]string, len(ids))
		for _, id := range ids {
			t.all[strings.ToLower(id)] = id
		}
	}
	return t.all
}

type namespaceInput struct {
	Namespace string `query:"namespace" default:"public"`
}

// namespace tells a namespace that is closed to the caller from an empty one, which a list cannot.
func (h handlers) namespace(c *call, in *namespaceInput) (none apiv1.ConfigTarget, _ error) {
	if err := config.ValidateNamespace(in.Namespace); err != nil {
		return none, err
	}
	if c.configs.Reaches(in.Namespace, "*", "*") != nil {
		return none, rest.Errorf(apiv1.CodeForbidden, "%s may not read any configuration in namespace %s: ask an administrator", c.configs.Name(), in.Namespace)
	}
	state, err := c.configs.Local(c)
	if err != nil {
		return none, err
	}
	return h.newTargets(state).of(in.Namespace), nil
}

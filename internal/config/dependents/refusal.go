package dependents

import (
	"fmt"
	"strings"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// maxNamed bounds the dependents that a refusal names.
const maxNamed = 10

// Refusal is the registry.ErrNamespaceNotEmpty for a deletion that would take more than its caller has agreed to, or nil.
func (s Set) Refusal(c command.NamespaceDelete) error {
	spared := s
	if !c.Cautious {
		spared.Histories, spared.Permissions = nil, nil
	}
	items := spared.Items()
	if c.Confirmed || len(items) == 0 {
		return nil
	}
	return registry.ErrNamespaceNotEmpty.Because(fmt.Sprintf(
		"namespace has dependents: %s. To delete it all the same, run rollcall namespaces delete %s --allow dependents, or pass allow=dependents to DELETE /api/v1/namespace",
		someOf(items), s.Namespace))
}

func someOf(items []Item) string {
	var names []string
	for _, item := range items[:min(len(items), maxNamed)] {
		names = append(names, item.Kind+" "+item.Name)
	}
	if others := len(items) - len(names); others > 0 {
		names = append(names, fmt.Sprintf("and %d more", others))
	}
	return strings.Join(names, ", ")
}

// Outlook is what a node can tell of a deletion before it proposes one.
type Outlook struct {
	Set
	// InUse says that Apply would refuse it in any case, as for a service or a configuration.
	InUse bool
	// Level is the cluster's feature level.
	Level uint32
}

// Check stands in for Apply below command.LevelNamespaceAccess, where that neither spares a draft nor ends any access.
// The error is a registry.ErrNamespaceNotEmpty.
func (o Outlook) Check(c command.NamespaceDelete) error {
	if o.Level >= command.LevelNamespaceAccess || o.InUse {
		return nil
	}
	lasting := o.Set
	lasting.Drafts, lasting.Histories = nil, nil
	if items := lasting.Items(); len(items) > 0 {
		return registry.ErrNamespaceNotEmpty.Because("finish the upgrade of all members, or first remove what would outlive the namespace: " + someOf(items))
	}
	return o.Refusal(c)
}

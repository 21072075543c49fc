package explain

import (
	"fmt"
	"strings"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/timeline"
)

func (n *inquiry) editFact(e *registry.InstanceEdit) {
	if e == nil {
		return
	}
	detail := n.edit(e)
	if e.Until != 0 {
		detail += fmt.Sprintf("; it applies if the instance returns within %s", span(e.Until-n.q.Now))
	}
	drains := e.Enabled != nil && !*e.Enabled || e.Weight != nil && *e.Weight == 0 || e.Healthy != nil && !*e.Healthy
	n.fact("edit", !drains, "%s", detail)
}

// retainedEdit is the edit of a missing instance that the question names, nil without one.
func (n *inquiry) retainedEdit() *registry.InstanceEdit {
	for _, e := range n.view.Edits {
		if n.q.names(e.Key.Address()) && e.Until > n.q.Now {
			return e
		}
	}
	return nil
}

// edit words what an edit sets. Like the timeline, it leaves out the content of metadata.
func (n *inquiry) edit(e *registry.InstanceEdit) string {
	var parts []string
	if e.Weight != nil {
		parts = append(parts, fmt.Sprintf("weight %g", *e.Weight))
	}
	if e.Enabled != nil {
		parts = append(parts, fmt.Sprintf("enabled %t", *e.Enabled))
	}
	if e.Healthy != nil {
		parts = append(parts, fmt.Sprintf("healthy %t", *e.Healthy))
	}
	if e.App != nil {
		parts = append(parts, "app")
	}
	if len(e.Metadata)+len(e.Removed) > 0 {
		parts = append(parts, "metadata")
	}
	return fmt.Sprintf("%s, last changed %s ago%s", strings.Join(parts, ", "), span(n.q.Now-e.Since), timeline.By(e.Origin))
}

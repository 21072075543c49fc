package manifest

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// Pair is a namespace, service, cluster or persistent instance as an inventory and the cluster have it.
// Its Step gives the cluster the inventory's values, and has no Action if they are equal.
type Pair struct {
	Step
	// Values is a canonical text of the inventory's values, empty if only the cluster has the entry.
	Values string
	// Secrets holds the headers and the password of a health check, which the cluster does not return.
	Secrets string `json:"-"`
	// Defaults says that the inventory lists the entry without settings.
	Defaults bool
	// Override is set for an instance that has one, or an edit, in the cluster.
	Override *Overridden
	// OtherHealth is the health of an instance in the cluster, if the inventory has the opposite.
	OtherHealth *bool
}

// Overridden describes an instance as consumers get it from the cluster.
type Overridden struct {
	// Difference is empty if they get the inventory's values.
	Difference string
	// Clear removes the override.
	Clear Step
}

// Creates reports whether the step adds something that the cluster lacks.
func (s Step) Creates() bool { return s.Action == create }

// Removes reports whether the step deletes something that only the cluster has.
func (s Step) Removes() bool { return s.Action == remove }

// Difference lists the fields that differ, with the values of both sides.
func (s Step) Difference() string { return difference(s.Fields) }

func difference(fields []field) string {
	var parts []string
	for _, f := range fields {
		parts = append(parts, fmt.Sprintf("%s is %v in Nacos and %v in rollcall", f.Path, cmp.Or[any](f.New, "unset"), cmp.Or[any](f.Old, "unset")))
	}
	return strings.Join(parts, "; ")
}

// ReplaceSecrets makes the step write the secrets of a health check, also those that are empty.
func (p *Pair) ReplaceSecrets() {
	spec, ok := p.request.Body.(apiv1.ClusterSpec)
	if !ok || p.Creates() || p.Removes() {
		return
	}
	spec.Checker.Headers, spec.Checker.Password = cmp.Or(spec.Checker.Headers, new("")), cmp.Or(spec.Checker.Password, new(""))
	p.Action, p.request.Body = update, spec
	p.Fields = append(p.Fields, field{"checker.secrets", "as imported", "changed"})
}

// pairs matches what is wanted with what the cluster has. What only the cluster has comes last, from the leaves up.
func (m *merger) pairs(from Inventory) (all []Pair) {
	ours := map[string]resource{}
	for r := range m.live.resources(m.live) {
		ours[r.id()] = r
	}
	for r := range m.want.resources(m.live) {
		old, found := ours[r.id()]
		delete(ours, r.id())
		if p := m.pair(r, old, found); found || !p.Defaults {
			all = append(all, p)
		}
	}
	matched := len(all)
	for r := range m.live.resources(m.live) {
		if _, left := ours[r.id()]; left && !withoutSettings(r) && m.covers(from, r) {
			all = append(all, Pair{Step: Step{change: change{remove, r.kind, r.name, nil, r.remove}}})
		}
	}
	slices.Reverse(all[matched:])
	return all
}

// withoutSettings marks what an import must not create. A service that is written, even with the
// defaults, stays after its last instance has left.
func withoutSettings(r resource) bool {
	s, isService := r.spec.(apiv1.ServiceSpec)
	return r.implicit || isService && s.ProtectThreshold == 0 && s.Selector == "" && len(s.Metadata) == 0
}

// covers reports whether the absence of a resource from the inventory means that the source lacks it.
func (m *merger) covers(from Inventory, r resource) bool {
	q := r.remove.Query
	key := apiv1.ServiceKey{Namespace: q.Get("namespace"), Group: q.Get("group"), Service: q.Get("service")}
	return slices.Contains([]string{"namespace", "service", "cluster", "instance"}, r.kind) &&
		(len(from.Scope) == 0 || slices.Contains(from.Scope, key.Namespace)) && !slices.Contains(from.Unread, key) &&
		!slices.ContainsFunc(m.failed, func(p Pair) bool { return p.Name == r.name || p.Name == serviceName(key) })
}

func (m *merger) pair(r, old resource, found bool) Pair {
	theirs := flatten(r.spec)
	values, _ := json.Marshal(theirs) // they were decoded from JSON
	p := Pair{Step: Step{change: change{"", r.kind, r.name, compare(flatten(old.spec), theirs), r.put}}, Values: string(values)}
	p.Defaults = withoutSettings(r) && (found || !m.parents[r.name])
	if !found {
		p.Action = create
	} else if len(p.Fields) > 0 {
		p.Action = update
	}
	if spec, isCluster := m.clusters[r.name]; isCluster {
		p.request.Body, p.Secrets = spec, *cmp.Or(spec.Checker.Headers, spec.Checker.Password, new(""))
	}
	if in, exists := m.instances[r.name]; exists && found {
		if in.Healthy != m.healthy[r.name] {
			p.OtherHealth = &in.Healthy
		}
		if in.Registered != nil && (in.Override != nil || len(in.Edited) > 0) { // an import never ends a standing drain
			shown := apiv1.InstanceSpec{Weight: &in.Weight, Enabled: &in.Enabled, App: in.App, Metadata: in.Metadata}
			if len(in.HeldBy) > 0 && !slices.Contains(in.Edited, "enabled") { // the override is not what disables it
				shown.Enabled = cmp.Or(cmp.Or(in.Override, &apiv1.Override{}).Enabled, &in.Registered.Enabled)
			}
			o := newResource("override", r.name, api.ExactInstanceQuery(in.InstanceKey), nil)
			if len(in.Edited) > 0 {
				o.remove.Query.Set("edit", "true")
			}
			p.Override = &Overridden{difference(compare(flatten(shown), theirs)), Step{change: change{remove, o.kind, o.name, nil, o.remove}}}
		}
	}
	return p
}

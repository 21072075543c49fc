package manifest

import (
	"cmp"
	"maps"
	"reflect"
	"slices"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// The actions of a change.
const (
	create = "create"
	update = "update"
	remove = "delete"
)

// change is one request that brings the cluster closer to a file.
type change struct {
	Action string  `json:"action"`
	Kind   string  `json:"kind"`
	Name   string  `json:"name"`
	Fields []field `json:"fields,omitempty"`

	request api.Request
}

// field is a value that differs. Old or New is nil where it is absent.
type field struct {
	Path string `json:"path"`
	Old  any    `json:"old"`
	New  any    `json:"new"`
}

// plan returns the changes that make l match want, in the order in which they can be made:
// writes first, then deletions from the leaves up. It reads and changes nothing.
func plan(want manifest, l *live, prune bool) []change {
	var restore []change
	if prune {
		want = withSurvivors(want, l)
		restore = orphanedOverrides(want, l)
	}
	unlisted := map[string]any{} // the specs of what exists, by id
	for r := range l.resources(l) {
		unlisted[r.id()] = r.spec
	}
	changes := []change{}
	for r := range want.resources(l) {
		id := r.id()
		old, found := unlisted[id]
		delete(unlisted, id)
		if found && reflect.DeepEqual(old, r.spec) { // most are, and flattening is costly
			continue
		}
		if fields := compare(flatten(old), flatten(r.spec)); !found && !r.implicit {
			changes = append(changes, change{create, r.kind, r.name, fields, l.guarded(r, r.put)})
		} else if found && len(fields) > 0 {
			changes = append(changes, change{update, r.kind, r.name, fields, l.guarded(r, r.put)})
		}
	}
	if prune {
		writes := len(changes)
		for r := range l.resources(l) {
			if _, found := unlisted[r.id()]; found {
				changes = append(changes, change{remove, r.kind, r.name, nil, l.removal(r)})
			}
		}
		slices.Reverse(changes[writes:])
	}
	return withMinimums(append(changes, restore...), want, l)
}

func compare(before, after map[string]any) (fields []field) {
	paths := maps.Clone(after)
	maps.Copy(paths, before)
	for _, path := range slices.Sorted(maps.Keys(paths)) {
		if before[path] != after[path] {
			fields = append(fields, field{path, before[path], after[path]})
		}
	}
	return fields
}

// withSurvivors adds to want what pruning must leave alone: the sections that it does not
// have, administrators, and services and namespaces that stay in use.
func withSurvivors(want manifest, l *live) manifest {
	want = withDirectEndpoints(want, l)
	want.Namespaces, want.Services = managed(want.Namespaces, l.Namespaces), managed(want.Services, l.Services)
	want.Instances, want.Overrides = managed(want.Instances, l.Instances), managed(want.Overrides, l.Overrides)
	want.Users, want.Permissions = managed(want.Users, l.Users), managed(want.Permissions, l.Permissions)
	want.StandingDrains, want.Fallbacks = managed(want.StandingDrains, l.StandingDrains), managed(want.Fallbacks, l.Fallbacks)
	for _, name := range l.admins {
		if !slices.ContainsFunc(want.Users, func(u user) bool { return u.Name == name }) {
			want.Users = append(want.Users, user{Name: name})
		}
	}
	staying, listed := stayingServices(want, l), map[apiv1.ServiceKey]bool{}
	for _, s := range want.Services {
		listed[s.ServiceKey], staying[s.ServiceKey] = true, true
	}
	for _, s := range l.Services {
		if staying[s.ServiceKey] && !listed[s.ServiceKey] { // it returns to the default settings
			want.Services = append(want.Services, service{ServiceKey: s.ServiceKey})
		}
	}
	inUse := map[string]bool{}
	for id := range l.mirrors {
		inUse[id] = true
	}
	for key := range staying {
		inUse[key.Namespace] = true
	}
	for _, d := range want.StandingDrains {
		inUse[d.Namespace] = true
	}
	for _, f := range want.Fallbacks {
		inUse[f.Namespace] = true
	}
	for _, n := range l.Namespaces {
		if inUse[n.ID] && !slices.ContainsFunc(want.Namespaces, func(w namespace) bool { return w.ID == n.ID }) {
			want.Namespaces = append(want.Namespaces, n)
		}
	}
	return want
}

// directMark is in the metadata of a service that holds the DIRECT endpoint of an MCP server.
const directMark = "__nacos.ai.mcp.service__"

// withDirectEndpoints adds those services and their instances, unless the file names the service. They are part of a
// version that a provider has released, and go with it.
func withDirectEndpoints(want manifest, l *live) manifest {
	kept := map[apiv1.ServiceKey]bool{}
	for _, s := range l.Services {
		kept[s.ServiceKey] = s.Metadata[directMark] != ""
	}
	for _, s := range want.Services {
		delete(kept, s.ServiceKey)
	}
	for _, in := range want.Instances {
		delete(kept, in.ServiceKey)
	}
	if want.Services != nil {
		want.Services = append(slices.Clip(want.Services), slices.DeleteFunc(slices.Clone(l.Services), func(s service) bool { return !kept[s.ServiceKey] })...)
	}
	if want.Instances != nil {
		want.Instances = append(slices.Clip(want.Instances), slices.DeleteFunc(slices.Clone(l.Instances), func(in instance) bool { return !kept[in.ServiceKey] })...)
	}
	return want
}

func managed[T any](section, current []T) []T {
	if section == nil {
		section = current
	}
	return slices.Clip(section)
}

// stayingServices returns the services that keep an instance or a minimum, or that the cluster manages itself.
func stayingServices(want manifest, l *live) map[apiv1.ServiceKey]bool {
	persistent, staying := map[apiv1.ServiceKey]int{}, map[apiv1.ServiceKey]bool{}
	for _, in := range l.Instances {
		persistent[in.ServiceKey]++
	}
	for _, s := range l.services {
		if !s.Manual || s.MinInstances != nil || s.Instances > persistent[s.ServiceKey] {
			staying[s.ServiceKey] = true
		}
	}
	for _, in := range want.Instances {
		staying[in.ServiceKey] = true
	}
	return staying
}

// orphanedOverrides sets the wanted overrides of pruned instances again, because a
// deregistration clears them. An instance with a legacy ip cannot return, so its override goes.
func orphanedOverrides(want manifest, l *live) (changes []change) {
	pruned := map[apiv1.InstanceKey]bool{}
	for _, in := range l.Instances {
		pruned[in.InstanceKey] = true
	}
	for _, in := range want.Instances {
		delete(pruned, in.InstanceKey)
	}
	for _, o := range want.Overrides {
		if pruned[o.InstanceKey] && !registry.LegacyIP(o.IP) {
			r := o.resource()
			changes = append(changes, change{create, r.kind, r.name, compare(nil, flatten(r.spec)), r.put})
		}
	}
	return changes
}

func renderChanges(t *output.Text, changes []change) {
	signs := map[string]string{create: "+", update: "~", remove: "-"}
	for _, c := range changes {
		t.Line("%s %s %s", signs[c.Action], c.Kind, c.Name)
		for _, f := range c.Fields {
			if c.Action == create {
				t.Line("    %s: %v", f.Path, f.New)
			} else {
				t.Line("    %s: %v -> %v", f.Path, cmp.Or[any](f.Old, "(none)"), cmp.Or[any](f.New, "(none)"))
			}
		}
	}
}

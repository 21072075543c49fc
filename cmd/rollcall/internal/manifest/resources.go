package manifest

import (
	"crypto/rand"
	"encoding/json"
	"iter"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strconv"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// resource is the unit of comparison: something that one request writes.
type resource struct {
	kind, name string
	// spec has the fields that count in a comparison.
	spec        any
	put, remove api.Request
	// implicit marks values that hold without a record, such as a cluster's defaults.
	implicit bool
}

func (r resource) id() string { return r.kind + "?" + r.remove.Query.Encode() }

// newResource describes what PUT and DELETE of /api/v1/KIND write.
func newResource(kind, name string, selector url.Values, spec any) resource {
	return resource{
		kind: kind, name: name, spec: spec,
		put:    api.Request{Method: http.MethodPut, Path: api.Path(kind), Query: selector, Body: spec},
		remove: api.Request{Method: http.MethodDelete, Path: api.Path(kind), Query: selector},
	}
}

// flatten returns the JSON fields of spec, those of metadata and checker as "metadata.KEY".
func flatten(spec any) map[string]any {
	var fields map[string]any
	raw, _ := json.Marshal(spec) // specs were decoded from JSON, so both steps succeed
	_ = json.Unmarshal(raw, &fields)
	flat := map[string]any{}
	for name, value := range fields {
		nested, ok := value.(map[string]any)
		if !ok {
			flat[name] = value
		}
		for key, value := range nested {
			flat[name+"."+key] = value
		}
	}
	return flat
}

// resources lists what m describes, each after what it depends on. An override precedes its
// instance, so that a drained instance never takes traffic. Quotas have no such place: see withQuotas.
func (m *manifest) resources(l *live) iter.Seq[resource] {
	return func(yield func(resource) bool) {
		more := true
		add := func(resources ...resource) {
			for _, r := range resources {
				more = more && yield(r)
			}
		}
		for _, n := range m.Namespaces {
			add(n.resource())
		}
		for _, s := range m.Services {
			add(s.resources()...)
		}
		for _, f := range m.Fallbacks { // before the drains, so that those fail over without a gap
			add(f.resource())
		}
		for _, d := range m.StandingDrains {
			add(d.resource())
		}
		for _, o := range m.Overrides {
			add(o.resource())
		}
		for _, in := range m.Instances {
			add(in.resource(!l.unhealthy[in.InstanceKey] || m.unprobed(in.InstanceKey) && !l.unprobed(in.InstanceKey)))
		}
		for _, u := range m.Users {
			add(u.resources()...)
		}
		for _, p := range m.Permissions {
			selector := api.Query("role", p.Role, "resource", p.Resource, "action", p.Action)
			add(newResource("permission", p.Action+" on "+p.Resource+" for "+p.Role, selector, nil))
		}
	}
}

func serviceName(k apiv1.ServiceKey) string { return k.Namespace + "/" + k.Group + "@@" + k.Service }

func instanceName(k apiv1.InstanceKey) string {
	return serviceName(k.ServiceKey) + " " + net.JoinHostPort(registry.BareIP(k.IP), strconv.Itoa(int(k.Port))) + " " + k.Cluster
}

func (n namespace) resource() resource {
	return newResource("namespace", n.ID, api.Query("namespace", n.ID), n.NamespaceSpec)
}

func (s service) resources() []resource {
	all := []resource{newResource("service", serviceName(s.ServiceKey), api.ServiceQuery(s.ServiceKey), s.spec())}
	all[0].implicit = s.onlyMinimum()
	for _, c := range s.Clusters {
		selector := api.InstanceQuery(apiv1.InstanceKey{ServiceKey: s.ServiceKey, Cluster: c.Name})
		r := newResource("cluster", serviceName(s.ServiceKey)+" "+c.Name, selector, c.ClusterSpec)
		r.put.Path, r.implicit = api.Path("service", "cluster"), hasDefaults(c)
		r.remove = r.put
		r.remove.Body = defaultCluster()
		all = append(all, r)
	}
	return all
}

func (o override) resource() resource {
	return newResource("override", instanceName(o.InstanceKey), api.ExactInstanceQuery(o.InstanceKey), o.OverrideValues)
}

// unprobed reports whether the manifest turns the probes of an instance off. Their verdict ends with them.
func (m *manifest) unprobed(k apiv1.InstanceKey) bool {
	return slices.ContainsFunc(m.Services, func(s service) bool {
		return s.ServiceKey == k.ServiceKey &&
			slices.ContainsFunc(s.Clusters, func(c apiv1.ServiceCluster) bool { return c.Name == k.Cluster && c.Checker.Type == registry.CheckNone })
	})
}

// resource keeps the health that the probes found: an edit must not revive a dead instance.
func (in instance) resource(healthy bool) resource {
	spec := apiv1.InstanceSpec{Weight: in.Weight, Enabled: in.Enabled, App: in.App, Metadata: in.Metadata}
	r := newResource("instance", instanceName(in.InstanceKey), api.ExactInstanceQuery(in.InstanceKey), spec)
	spec.Ephemeral, spec.Healthy = new(false), &healthy
	r.put.Body = spec
	return r
}

// resources gives a new local user a random password that nobody learns. A person who signs in elsewhere has only
// bindings: the first one creates the user, and no manifest deletes it.
func (u user) resources() []resource {
	r := newResource("user", u.Name, api.Query("user", u.Name), nil)
	credentials := apiv1.Credentials{User: u.Name, Password: rand.Text()}
	r.put = api.Request{Method: http.MethodPost, Path: api.Path("users"), Body: credentials}
	if u.passwordless {
		r.put.Path, r.put.Body = api.Path("users", "import"), apiv1.ImportedUser{User: u.Name}
	}
	var all []resource
	if u.Source == "" {
		all = append(all, r)
	}
	for _, role := range u.Roles {
		binding := newResource("role", role+" of "+u.Name, api.Query("role", role, "user", u.Name), nil)
		binding.put.Query = api.Query("role", role, "user", u.Name, "subject", u.Subject)
		all = append(all, binding)
	}
	return all
}

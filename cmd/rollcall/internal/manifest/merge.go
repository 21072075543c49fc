package manifest

import (
	"cmp"
	"context"
	"errors"
	"net/http"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// Inventory is the configuration of another registry. Its instances are the persistent ones.
type Inventory struct {
	Namespaces []apiv1.Namespace
	Services   []apiv1.Service
	Instances  []apiv1.Instance
	// Ephemeral instances are only checked against rollcall's rules.
	Ephemeral []apiv1.Instance
	// Scope has the namespaces that were read, and is empty for all. Unread services are left alone.
	Scope  []string
	Unread []apiv1.ServiceKey
}

// Step is one request of a merge, or an entry that rollcall cannot hold.
type Step struct {
	change
	// Error says why the step cannot be made.
	Error string `json:"error,omitempty"`
}

// NewStep returns the step of a request that creates or deletes something without fields to show.
func NewStep(kind, name string, request api.Request) Step {
	action := create
	if request.Method == http.MethodDelete {
		action = remove
	}
	return Step{change: change{Action: action, Kind: kind, Name: name, request: request}}
}

// Failed returns the step of an entry that cannot be created.
func Failed(kind, name string, err error) Step {
	return Step{change{Action: create, Kind: kind, Name: name}, err.Error()}
}

// Overwrites reports whether the step changes something that the cluster already has.
func (s Step) Overwrites() bool { return s.Action == update }

// Request returns the write. It may hold the secrets of a health check, which Fields never does.
func (s Step) Request() api.Request { return s.request }

// Render adds the step to t as diff shows it.
func (s Step) Render(t *output.Text) { renderChanges(t, []change{s.change}) }

// Merge reads the cluster and pairs it with an inventory, each entry after those that it depends on.
// An invalid entry does not affect the others.
func Merge(ctx context.Context, c *api.Client, from Inventory) ([]Pair, error) {
	l, err := readLive(ctx, c, "")
	if err != nil {
		return nil, err
	}
	m := merger{
		live: l, clusters: map[string]apiv1.ClusterSpec{}, instances: map[string]apiv1.Instance{},
		healthy: map[string]bool{}, parents: map[string]bool{},
	}
	if len(from.Instances) > 0 {
		instances, err := api.List[apiv1.Instance](ctx, c, api.Path("instances"), nil)
		if err != nil {
			return nil, err
		}
		for _, in := range instances {
			m.instances[instanceName(in.InstanceKey)] = in
		}
	}
	m.add(from)
	return append(m.failed, m.pairs(from)...), nil
}

// merger turns an inventory into a manifest. Its maps are keyed by the names of resources.
type merger struct {
	live      *live
	want      manifest
	failed    []Pair
	clusters  map[string]apiv1.ClusterSpec // of the inventory, with their secrets
	healthy   map[string]bool              // in the inventory
	parents   map[string]bool              // services that a cluster's settings need
	instances map[string]apiv1.Instance    // of the cluster
}

func (m *merger) add(from Inventory) {
	for _, n := range from.Namespaces {
		if entry := (namespace{ID: n.ID, NamespaceSpec: n.NamespaceSpec}); n.Manual && m.valid("namespace", n.ID, entry.normalize("")) {
			m.want.Namespaces = append(m.want.Namespaces, entry)
		}
	}
	for _, s := range from.Services {
		m.addService(s)
	}
	known := m.live.instanceAddresses()
	for _, in := range from.Instances {
		name := instanceName(in.InstanceKey)
		ours := m.instances[name] // Nacos 2 and 3 have no app, so it never differs
		entry := instance{in.InstanceKey, &in.Weight, &in.Enabled, ours.App, in.Metadata}
		err := cmp.Or(entry.normalize(""), known.check(in.InstanceKey))
		if ours.Ephemeral {
			err = errors.New("instance is registered as ephemeral")
		}
		if m.healthy[name] = in.Healthy; m.valid("instance", name, err) {
			m.want.Instances = append(m.want.Instances, entry)
		}
		if _, probed := m.live.unhealthy[entry.InstanceKey]; !probed {
			m.live.unhealthy[entry.InstanceKey] = !in.Healthy
		}
	}
	for _, in := range from.Ephemeral {
		if _, err := serviceKey(&in.ServiceKey, ""); err == nil { // or else its service has been named
			entry := instance{in.InstanceKey, &in.Weight, &in.Enabled, "", in.Metadata}
			m.valid("instance", instanceName(in.InstanceKey), cmp.Or(entry.normalize(""), known.check(in.InstanceKey)))
		}
	}
}

func (m *merger) addService(s apiv1.Service) {
	entry := serviceOf(s, nil)
	for _, c := range s.Clusters {
		if !hasDefaults(c) {
			m.parents[serviceName(s.ServiceKey)] = true
		} else if normalizeCluster(&c, "") != nil {
			continue // its instances are named, and must not fail the service
		}
		m.clusters[serviceName(s.ServiceKey)+" "+c.Name] = c.ClusterSpec
		c.Checker.Headers, c.Checker.Password = nil, nil
		entry.Clusters = append(entry.Clusters, c)
	}
	if m.valid("service", serviceName(s.ServiceKey), entry.normalize("")) {
		m.want.Services = append(m.want.Services, entry)
	}
}

func (m *merger) valid(kind, name string, err error) bool {
	if err != nil {
		m.failed = append(m.failed, Pair{Step: Failed(kind, name, err)})
	}
	return err == nil
}

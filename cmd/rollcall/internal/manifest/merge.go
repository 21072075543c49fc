package manifest

import (
	"cmp"
	"context"
	"slices"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/apiv1"
)

// Inventory is the configuration of another registry. Its instances are the persistent ones.
type Inventory struct {
	Namespaces []apiv1.Namespace
	Services   []apiv1.Service
	Instances  []apiv1.Instance
	Users      []string
}

// Step is one request of a merge, or an entry that rollcall cannot hold.
type Step struct {
	change
	// Error says why the step cannot be made.
	Error string `json:"error,omitempty"`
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

// Merge reads the cluster and returns the steps that add an inventory to it, each after those
// that it depends on. No step deletes anything, and an invalid entry does not affect the others.
func Merge(ctx context.Context, c *api.Client, from Inventory) ([]Step, error) {
	l, err := readLive(ctx, c, "")
	if err == nil && len(from.Users) > 0 {
		err = l.readAccounts(ctx, c)
	}
	if err != nil {
		return nil, err
	}
	m := merger{live: l, clusters: map[string]apiv1.ClusterSpec{}}
	m.add(from)
	for _, c := range plan(m.want, l, false) {
		if c.Kind == "cluster" {
			c.request.Body = m.clusters[c.Name]
		}
		m.steps = append(m.steps, Step{change: c})
	}
	return m.steps, nil
}

// merger turns an inventory into a manifest.
type merger struct {
	live     *live
	want     manifest
	steps    []Step
	clusters map[string]apiv1.ClusterSpec // with their secrets, by the name of their resource
}

func (m *merger) add(from Inventory) {
	for _, n := range from.Namespaces {
		if entry := (namespace{n.ID, n.NamespaceSpec}); n.Manual && m.valid("namespace", n.ID, entry.normalize("")) {
			m.want.Namespaces = append(m.want.Namespaces, entry)
		}
	}
	for _, s := range from.Services {
		m.addService(s)
	}
	apps := map[apiv1.InstanceKey]string{} // Nacos 2 and 3 have no such field, so it never differs
	for _, in := range m.live.Instances {
		apps[in.InstanceKey] = in.App
	}
	known := m.live.instanceAddresses()
	for _, in := range from.Instances {
		entry := instance{in.InstanceKey, &in.Weight, &in.Enabled, apps[in.InstanceKey], in.Metadata}
		if m.valid("instance", instanceName(in.InstanceKey), cmp.Or(entry.normalize(""), known.check(in.InstanceKey))) {
			m.want.Instances = append(m.want.Instances, entry)
		}
		if _, probed := m.live.unhealthy[entry.InstanceKey]; !probed {
			m.live.unhealthy[entry.InstanceKey] = !in.Healthy
		}
	}
	for _, name := range from.Users {
		m.want.Users = append(m.want.Users, user{Name: name})
	}
}

// addService leaves out a service that has instances and no settings: its instances create it,
// and it should vanish with them.
func (m *merger) addService(s apiv1.Service) {
	entry := service{ServiceKey: s.ServiceKey, ServiceSpec: s.ServiceSpec}
	for _, c := range slices.DeleteFunc(slices.Clone(s.Clusters), hasDefaults) {
		m.clusters[serviceName(s.ServiceKey)+" "+c.Name] = c.ClusterSpec
		c.Checker.Headers, c.Checker.Password = nil, nil
		entry.Clusters = append(entry.Clusters, c)
	}
	configured := s.ProtectThreshold != 0 || s.Selector != "" || len(s.Metadata)+len(entry.Clusters) > 0
	if (configured || s.Instances == 0) && m.valid("service", serviceName(s.ServiceKey), entry.normalize("")) {
		m.want.Services = append(m.want.Services, entry)
	}
}

func (m *merger) valid(kind, name string, err error) bool {
	if err != nil {
		m.steps = append(m.steps, Failed(kind, name, err))
	}
	return err == nil
}

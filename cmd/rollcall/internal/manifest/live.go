package manifest

import (
	"cmp"
	"context"
	"net/http"
	"slices"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/account"
)

// live is the cluster as a manifest, with the facts that a manifest leaves out.
type live struct {
	manifest
	services  []apiv1.Service // also those that registrations created
	unhealthy map[apiv1.InstanceKey]bool
	admins    []string // the local ones
	// namespaces has also those that nobody created, and people also those without a bound role.
	namespaces []apiv1.Namespace
	people     []user
	// The services and instances of mirrors are left out. Drains and quotas there are this cluster's own.
	mirrors api.Mirrors
	// heldRoles are the roles that can get permissions.
	heldRoles map[string]bool
	// tags has the conditions for changes, by the id of the resource.
	tags map[string]uint64
}

// readLive reads one namespace or, if scope is empty, all. It leaves out the accounts.
func readLive(ctx context.Context, c *api.Client, scope string) (*live, error) {
	l := &live{unhealthy: map[apiv1.InstanceKey]bool{}, tags: map[string]uint64{}, manifest: manifest{
		APIVersion: version, Namespaces: []namespace{}, Services: []service{}, Instances: []instance{},
	}}
	namespaces, err := api.List[apiv1.Namespace](ctx, c, api.Path("namespaces"), nil)
	if err != nil {
		return nil, err
	}
	l.namespaces, l.mirrors = namespaces, api.MirrorsAmong(namespaces)
	for _, n := range namespaces {
		if inScope(n.ID, scope) != nil {
			continue
		}
		l.addFallbacks(n)
		for _, f := range n.Fallbacks {
			l.noteTag((&fallbackEntry{Namespace: n.ID, Group: unlessEmpty(f.Group)}).resource(), f.Tag)
		}
		if n.Manual && n.ID != registry.DefaultNamespace {
			n.Name = cmp.Or(n.Name, n.ID) // as normalize does; the Nacos routes can store an empty one
			entry := namespace{ID: n.ID, NamespaceSpec: n.NamespaceSpec}
			l.Namespaces = append(l.Namespaces, entry)
			l.noteTag(entry.resource(), n.Tag)
		}
	}
	if err := l.readServices(ctx, c, scope); err != nil {
		return nil, err
	}
	if err := l.readInstances(ctx, c, scope); err != nil {
		return nil, err
	}
	if err := l.readStandingDrains(ctx, c, scope); err != nil {
		return nil, err
	}
	return l, l.readOverrides(ctx, c, scope)
}

func (l *live) readOverrides(ctx context.Context, c *api.Client, scope string) error {
	type revised struct {
		override
		Revision uint64 `json:"revision"`
	}
	all, err := api.List[revised](ctx, c, api.Path("overrides"), api.Query("namespace", scope))
	l.Overrides = []override{}
	for _, o := range all {
		l.Overrides = append(l.Overrides, o.override)
		l.noteTag(o.resource(), o.Revision)
	}
	return err
}

func (l *live) readServices(ctx context.Context, c *api.Client, scope string) (err error) {
	l.services, err = api.List[apiv1.Service](ctx, c, api.Path("services"), api.Query("namespace", scope))
	l.services = slices.DeleteFunc(l.services, func(s apiv1.Service) bool { return l.mirrors[s.Namespace] != nil })
	for _, s := range l.services {
		resources := serviceOf(s, s.Clusters).resources()
		l.noteTag(resources[0], s.Tag)
		for i := range s.Clusters {
			l.noteTag(resources[1+i], s.Clusters[i].Tag)
			s.Clusters[i].Tag = 0 // no file has it
			s.Clusters[i].Checker = effective(s.Clusters[i].Checker)
		}
		if clusters := slices.DeleteFunc(s.Clusters, hasDefaults); s.Manual || len(clusters) > 0 {
			l.Services = append(l.Services, serviceOf(s, clusters))
		}
	}
	return err
}

// effective is a stored checker as a manifest spells it. The Nacos routes also store fields that
// do not belong to its type, and that no probe reads.
func effective(k apiv1.Checker) apiv1.Checker {
	if k.Type == registry.CheckHTTP {
		k.ExpectedCode = cmp.Or(k.ExpectedCode, http.StatusOK)
	} else {
		k.Path, k.ExpectedCode = "", 0
	}
	if k.Type != registry.CheckMySQL {
		k.User, k.Command = "", ""
	}
	return k
}

func defaultCluster() apiv1.ClusterSpec {
	return apiv1.ClusterSpec{Checker: apiv1.Checker{Type: registry.CheckTCP}}
}

func hasDefaults(c apiv1.ServiceCluster) bool {
	return c.Checker == defaultCluster().Checker && len(c.Metadata) == 0
}

func (l *live) readInstances(ctx context.Context, c *api.Client, scope string) error {
	filter := api.Query("namespace", scope, "owner", apiv1.OwnerPersistent)
	instances, err := api.List[apiv1.Instance](ctx, c, api.Path("instances"), filter)
	for _, in := range instances {
		if l.mirrors[in.Namespace] != nil {
			continue
		}
		own := cmp.Or(in.Registered, &in.Values)
		l.Instances = append(l.Instances, instance{in.InstanceKey, &own.Weight, &own.Enabled, in.App, own.Metadata})
		l.unhealthy[in.InstanceKey] = !in.Healthy
	}
	return err
}

// readAccounts adds users and permissions. No manifest has the administrator's role, so that
// apply never changes who administers the cluster. Nor has it what groups give, which changes with each login.
func (l *live) readAccounts(ctx context.Context, c *api.Client) error {
	users, err := api.List[apiv1.User](ctx, c, api.Path("users"), nil)
	if err != nil {
		return err
	}
	l.Users, l.Permissions = []user{}, []permission{}
	for _, u := range users {
		entry := user{Name: u.Name, Source: u.Source, passwordless: u.NoPassword && u.Source == ""}
		entry.Roles = slices.DeleteFunc(u.Roles, func(role string) bool { return role == account.RoleAdmin })
		if u.Source == apiv1.SourceOIDC {
			entry.Issuer, entry.Subject = u.Issuer, u.Subject
		}
		if u.Source == "" {
			l.noteTag(entry.resources()[0], u.Tag)
		}
		if u.Source != "" {
			l.people = append(l.people, entry)
		} else if u.Admin {
			l.admins = append(l.admins, u.Name)
		}
		if u.Source == "" || len(entry.Roles) > 0 {
			l.Users = append(l.Users, entry)
		}
	}
	roles, err := api.List[apiv1.Role](ctx, c, api.Path("roles"), nil)
	l.heldRoles = map[string]bool{}
	for _, r := range roles {
		l.heldRoles[r.Name] = len(r.Users)+len(r.Groups)+len(r.GroupUsers) > 0
		for _, p := range r.Permissions {
			l.Permissions = append(l.Permissions, permission{Permission: p})
		}
	}
	return err
}

package manifest

import (
	"cmp"
	"errors"
	"fmt"
	"iter"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/account"
)

// normalize fills in the defaults that the cluster would, so that an applied file equals its
// export, and checks all entries with the registry's own rules before anything is changed.
// Whether an ip is acceptable also depends on the cluster: see checkNewAddresses.
// scope, unless empty, is the one namespace that the file may name, and its default.
func (m *manifest) normalize(scope string) error {
	if scope != "" && (m.Users != nil || m.Permissions != nil) {
		return errors.New("users and permissions belong to no namespace: leave out --namespace")
	}
	err := errors.Join(
		each(m.lines, "namespaces", m.Namespaces, scope, (*namespace).normalize),
		each(m.lines, "quotas", m.Quotas, scope, (*quota).normalize),
		each(m.lines, "services", m.Services, scope, (*service).normalize),
		each(m.lines, "instances", m.Instances, scope, (*instance).normalize),
		each(m.lines, "overrides", m.Overrides, scope, (*override).normalize),
		each(m.lines, sectionStandingDrains, m.StandingDrains, scope, (*standingDrain).normalize),
		each(m.lines, sectionFallbacks, m.Fallbacks, scope, (*fallbackEntry).normalize),
		each(m.lines, "users", m.Users, scope, (*user).normalize),
		each(m.lines, "permissions", m.Permissions, scope, (*permission).normalize),
	)
	seen := map[string]bool{}
	for r := range m.listed() {
		id := r.id()
		if seen[id] {
			err = errors.Join(err, fmt.Errorf("%s %s is listed twice", r.kind, r.name))
		}
		seen[id] = true
	}
	return err
}

// listed is all that m describes.
func (m *manifest) listed() iter.Seq[resource] {
	return func(yield func(resource) bool) {
		for _, q := range m.Quotas {
			if !yield(q.resource()) {
				return
			}
		}
		m.resources(&live{})(yield)
	}
}

func each[T any](lines entryLines, section string, entries []T, scope string, normalize func(*T, string) error) error {
	var all []error
	for i := range entries {
		if err := normalize(&entries[i], scope); err != nil {
			all = append(all, fmt.Errorf("%s: %w", lines.place(section, i), err))
		}
	}
	return errors.Join(all...)
}

func inScope(namespace, scope string) error {
	if scope != "" && namespace != scope {
		return registry.Invalid("namespace", namespace, "is outside --namespace "+scope)
	}
	return nil
}

func serviceKey(k *apiv1.ServiceKey, scope string) (registry.ServiceKey, error) {
	key := registry.NewServiceKey(cmp.Or(k.Namespace, scope), k.Group, k.Service)
	k.Namespace, k.Group = key.Namespace, key.Group()
	if strings.Count(key.Grouped, "@@") == 1 {
		k.Service = key.Name()
	}
	return key, cmp.Or(registry.ValidateServiceKey(key), inScope(k.Namespace, scope))
}

func instanceKey(k *apiv1.InstanceKey, scope string) (registry.InstanceKey, error) {
	k.Cluster = cmp.Or(k.Cluster, registry.DefaultCluster)
	service, err := serviceKey(&k.ServiceKey, scope)
	return registry.InstanceKey{Service: service, Cluster: k.Cluster, IP: k.IP, Port: k.Port}, err
}

func (n *namespace) normalize(scope string) error {
	if n.ID == registry.DefaultNamespace {
		return registry.Invalid("id", n.ID, "always exists: leave it out")
	}
	n.Name = cmp.Or(n.Name, n.ID)
	record := registry.Namespace{ID: n.ID, Name: n.Name, Description: n.Description}
	return cmp.Or(registry.ValidateNamespaceRecord(record), inScope(n.ID, scope))
}

func (s *service) normalize(scope string) error {
	_, err := serviceKey(&s.ServiceKey, scope)
	return cmp.Or(err, registry.ValidateProtectThreshold(s.spec().ProtectThreshold), s.MinInstances.validate(),
		registry.ValidateMetadata(metadataOf(s.Metadata)), each(nil, "clusters", s.Clusters, scope, normalizeCluster))
}

func normalizeCluster(c *apiv1.ServiceCluster, _ string) error {
	k := &c.Checker
	c.Name, k.Type = cmp.Or(c.Name, registry.DefaultCluster), cmp.Or(strings.ToUpper(k.Type), registry.CheckTCP)
	if k.Type == registry.CheckHTTP {
		k.ExpectedCode = cmp.Or(k.ExpectedCode, http.StatusOK)
	}
	switch {
	case !slices.Contains([]string{registry.CheckTCP, registry.CheckHTTP, registry.CheckMySQL, registry.CheckNone}, k.Type):
		return registry.Invalid("type", k.Type, "must be TCP, HTTP, MYSQL or NONE")
	case k.Password != nil || k.Headers != nil:
		return errors.New("a manifest holds no password and no headers: set them through the API, apply keeps them")
	case k.Type != registry.CheckHTTP && (k.Path != "" || k.ExpectedCode != 0):
		return registry.Invalid("type", k.Type, "has no path and no expectedCode")
	case k.Type != registry.CheckMySQL && (k.User != "" || k.Command != ""):
		return registry.Invalid("type", k.Type, "has no user and no command")
	}
	settings := registry.NewCluster(c.Name)
	settings.Metadata = metadataOf(c.Metadata)
	settings.Checker = registry.Checker{
		Type: k.Type, Path: k.Path, ExpectedCode: k.ExpectedCode, User: k.User, Command: k.Command,
	}
	return registry.ValidateClusterSettings(settings)
}

func (in *instance) normalize(scope string) error {
	key, badKey := instanceKey(&in.InstanceKey, scope)
	weight := *cmp.Or(in.Weight, new(1.0))
	in.Weight, in.Enabled = new(registry.ClampWeight(weight)), cmp.Or(in.Enabled, new(true))
	_, err := registry.ValidateLoggedSpec(registry.Spec{
		Address: key.Address(), Weight: weight, App: in.App, Metadata: metadataOf(in.Metadata),
	})
	return cmp.Or(badKey, err)
}

func (o *override) normalize(scope string) error {
	key, err := instanceKey(&o.InstanceKey, scope)
	o.Until = o.Until.UTC().Truncate(time.Millisecond)
	return cmp.Or(err, registry.ValidateOverride(registry.Override{
		Key: key, Weight: o.Weight, Enabled: o.Enabled, Metadata: metadataOf(o.Metadata), Reason: o.Reason,
	}))
}

func (u *user) normalize(string) error {
	switch {
	case u.Name == "" || slices.Contains(u.Roles, ""):
		return errors.New("the names of a user and of its roles must not be empty")
	case slices.Contains(u.Roles, account.RoleAdmin):
		return registry.Invalid("roles", account.RoleAdmin, "cannot be granted by a manifest: use rollcall accounts bind")
	case u.Source != "" && prefixes[u.Source] == "":
		return registry.Invalid("source", u.Source, "must be ldap or oidc, or absent for a local user")
	case !strings.HasPrefix(u.Name, prefixes[u.Source]):
		return registry.Invalid("name", u.Name, "must begin with "+prefixes[u.Source])
	case u.Subject != "" && u.Source != apiv1.SourceOIDC:
		return registry.Invalid("subject", u.Subject, "needs source: oidc")
	case u.Issuer != "" && u.Subject == "":
		return registry.Invalid("issuer", u.Issuer, "needs source: oidc and a subject")
	}
	return nil
}

func (p *permission) normalize(string) error {
	return account.ValidatePermission(account.Permission(p.Permission))
}

func metadataOf(m map[string]string) registry.Metadata {
	var pairs []registry.Pair
	for key, value := range m {
		pairs = append(pairs, registry.Pair{Key: key, Value: value})
	}
	return registry.NewMetadata(pairs)
}

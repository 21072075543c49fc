package manifest

import (
	"cmp"
	"errors"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/text/input"
)

// checkNewNames refuses a namespace, user or role with invisible characters around its name, unless
// the cluster has that name already.
func (m *manifest) checkNewNames(l *live) error {
	known := map[[2]string]bool{}
	_ = l.eachName(func(kind, name string) error { known[[2]string{kind, name}] = true; return nil })
	for _, s := range l.services {
		known[[2]string{"namespace", s.Namespace}] = true
	}
	return m.eachName(func(kind, name string) error {
		if input.Trim(name) == name || known[[2]string{kind, name}] {
			return nil
		}
		return registry.Invalid(kind, name, "must not begin or end with a space")
	})
}

func (m *manifest) eachName(visit func(kind, name string) error) error {
	return errors.Join(
		each(m.lines, "namespaces", m.Namespaces, "", func(n *namespace, _ string) error { return visit("namespace", n.ID) }),
		each(m.lines, "quotas", m.Quotas, "", func(q *quota, _ string) error { return visit("namespace", q.Namespace) }),
		each(m.lines, "services", m.Services, "", func(s *service, _ string) error { return visit("namespace", s.Namespace) }),
		each(m.lines, "instances", m.Instances, "", func(in *instance, _ string) error { return visit("namespace", in.Namespace) }),
		each(m.lines, "overrides", m.Overrides, "", func(o *override, _ string) error { return visit("namespace", o.Namespace) }),
		each(m.lines, sectionStandingDrains, m.StandingDrains, "", func(d *standingDrain, _ string) error { return visit("namespace", d.Namespace) }),
		each(m.lines, "permissions", m.Permissions, "", func(p *permission, _ string) error { return visit("role", p.Role) }),
		each(m.lines, "users", m.Users, "", func(u *user, _ string) error {
			err := visit("user", u.Name)
			for _, role := range u.Roles {
				err = cmp.Or(err, visit("role", role))
			}
			return err
		}),
	)
}

package signin

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/security/signin/openid"
	"github.com/rollcall-io/rollcall/internal/security/signin/outside"
)

// GroupsByRole has each role that the settings name, with its groups as they are spelled there.
func (s *Service) GroupsByRole() map[string][]string {
	groups := map[string][]string{}
	for _, m := range []outside.Mapping{s.settings.LDAP.Roles, s.settings.OIDC.Roles} {
		for group, roles := range m {
			for _, role := range roles {
				groups[role] = slices.Compact(slices.Sorted(slices.Values(append(groups[role], group))))
			}
		}
	}
	return groups
}

// Explain says which roles a login under a name would get now, and changes nothing. The directory is asked. A provider
// cannot be, so its groups are given, or else the person's last login counts.
func (s *Service) Explain(ctx context.Context, name string, groups []string) (e apiv1.RoleExplanation, err error) {
	accounts := s.store.Accounts()
	stored := accounts.Person(name)
	_, exists := accounts.User(name)
	var grants map[string][]string
	switch {
	case len(groups) > 0 && s.provider == nil:
		return e, errNoProvider
	case len(groups) > 0:
		p := outside.Profile{Issuer: s.settings.OIDC.Issuer}
		for _, group := range groups {
			p.Groups = append(p.Groups, openid.Group(group))
		}
		e, grants = apiv1.RoleExplanation{User: outside.PrefixOIDC + strings.TrimPrefix(name, outside.PrefixOIDC), Source: apiv1.SourceOIDC, Groups: groups}, s.grants(p)
	case stored != nil && (stored.Issuer != account.IssuerLDAP || s.directory == nil):
		e, grants = apiv1.RoleExplanation{User: name, Source: outside.Source(stored.Issuer), LastLogin: true}, map[string][]string{}
		for _, role := range stored.Roles {
			grants[role] = nil
		}
	case isLocal(accounts, name) || exists && s.directory == nil:
		e.User = name
	case s.directory != nil && !strings.HasPrefix(name, outside.PrefixOIDC):
		p, err := s.find(ctx, strings.TrimPrefix(name, outside.PrefixLDAP))
		if err != nil {
			return e, err
		}
		e, grants = apiv1.RoleExplanation{User: userOf(accounts, p), Source: apiv1.SourceLDAP, Entry: p.Entry, Groups: groupNames(p)}, s.grants(p)
		if isLocal(accounts, e.User) {
			return e, &apiv1.Error{Code: apiv1.CodeConflict, Message: p.Entry + " cannot log in while a local account is named " + e.User + ": delete that"}
		}
		if err := s.addKept(grants, accounts, p); err != nil {
			return e, err
		}
	case s.provider != nil:
		return e, registry.ErrUserNotFound.Because("no such user; for somebody who has not signed in at the provider yet, give their groups")
	default:
		return e, registry.ErrUserNotFound
	}
	e.Roles = reasons(accounts, e.User, grants)
	return e, nil
}

// addKept adds the roles that a login would leave although no group gives them here. The error says why it would fail instead.
func (s *Service) addKept(grants map[string][]string, accounts *account.Accounts, p outside.Profile) error {
	want, _, err := s.afterLogin(accounts, p)
	if down, is := errors.AsType[*outside.Unavailable](err); is {
		return &apiv1.Error{Code: apiv1.CodeConflict, Message: "a login of " + want.User + " would fail with 503 and change no role: " + down.Cause.Error()}
	} else if err != nil {
		return &apiv1.Error{Code: apiv1.CodeConflict, Message: "a login would be refused and change no role: " + err.Error()}
	}
	for _, role := range want.Roles {
		if _, given := grants[role]; !given {
			grants[role] = nil
		}
	}
	return nil
}

// find is for administrators, who are told the causes.
func (s *Service) find(ctx context.Context, name string) (outside.Profile, error) {
	p, err := s.directory.Find(ctx, name)
	if down, is := errors.AsType[*outside.Unavailable](err); is {
		err = &apiv1.Error{Code: apiv1.CodeUnavailable, Message: down.Source + " is unavailable: " + down.Cause.Error()}
	} else if errors.Is(err, outside.ErrNotProven) {
		err = registry.ErrUserNotFound.Because(err.Error())
	}
	return p, err
}

func reasons(accounts *account.Accounts, user string, grants map[string][]string) []apiv1.RoleReason {
	roles := slices.Collect(maps.Keys(grants))
	for _, b := range accounts.Bindings {
		if b.User == user {
			roles = append(roles, b.Role)
		}
	}
	slices.Sort(roles)
	all := []apiv1.RoleReason{}
	for _, role := range slices.Compact(roles) {
		r := apiv1.RoleReason{Role: role, Bound: accounts.Has(user, role), Permissions: []apiv1.Permission{}}
		r.Groups, r.FromGroups = grants[role]
		for _, p := range accounts.PermissionsOf(role) {
			r.Permissions = append(r.Permissions, apiv1.Permission(p))
		}
		all = append(all, r)
	}
	return all
}

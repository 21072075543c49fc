package accountsync

import (
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/security/pwhash"
)

// Rows are accounts as Nacos stores them, in any order.
type Rows struct {
	Users       []account.User
	Bindings    []account.RoleBinding
	Permissions []account.Permission
}

// Source is the part of Nacos' accounts that rollcall can hold.
type Source struct {
	users map[string]*sourceUser
	roles map[string]rights
	// remarks are about the rows that are left out, or mean less in rollcall.
	remarks []Finding
}

type sourceUser struct {
	account.User
	admin bool
	roles []string // sorted, without the administrator's
	// withheld says why the hash must not be copied, "" if it may. The first call takes as long as a login.
	withheld func() string
}

// NewSource translates the accounts of a Nacos.
func NewSource(rows Rows, v Version) *Source {
	s := &Source{users: map[string]*sourceUser{}, roles: map[string]rights{}}
	defaults := map[string]func() bool{} // by hash: users whom a script has made often share one
	for _, u := range rows.Users {
		if defaults[u.Hash] == nil {
			defaults[u.Hash] = sync.OnceValue(func() bool { return pwhash.Matches(u.Hash, "nacos") })
		}
		isDefault := defaults[u.Hash]
		if err := account.ValidateUser(account.User{Name: u.Name, Hash: account.NoPassword}); err != nil {
			s.remarks = append(s.remarks, Finding{KindUser, u.Name, "cannot log in: " + err.Error(), remedyRename})
		} else {
			s.users[u.Name] = &sourceUser{User: u, withheld: func() string { return whyWithheld(u, isDefault) }}
		}
	}
	for _, b := range slices.Compact(slices.SortedFunc(slices.Values(rows.Bindings), account.RoleBinding.Compare)) {
		s.bind(b)
	}
	// In this order a role's `:*:*` comes before its `public:*:*`, which then needs no remark.
	for _, p := range slices.Compact(slices.SortedFunc(slices.Values(rows.Permissions), account.Permission.Compare)) {
		s.allow(p, v)
	}
	return s
}

func (s *Source) bind(b account.RoleBinding) {
	u := s.users[b.User]
	switch err := account.ValidatePermission(account.Permission{Role: b.Role, Resource: "*", Action: "r"}); {
	case u == nil:
		s.remarks = append(s.remarks, Finding{KindRole, b.Role, "not bound to " + b.User + ": there is no such user", remedyForCase(b.User, s.users)})
	case err != nil:
		s.remarks = append(s.remarks, Finding{KindRole, b.Role, "not bound to " + b.User + ": " + err.Error(), remedyRename})
	case b.Role == account.RoleAdmin:
		u.admin = true
	default:
		u.roles, s.roles[b.Role] = append(u.roles, b.Role), rights{}
	}
}

func (s *Source) allow(p account.Permission, v Version) {
	role := s.roles[p.Role]
	switch {
	case p.Role == account.RoleAdmin: // which needs none
	case role == nil:
		s.remarks = append(s.remarks, Finding{KindRole, p.Role, permissionText(p) + " is not copied: no user has this role", remedyForCase(p.Role, s.roles)})
	case len(rightsOf(p).without(role)) > 0:
		t := translate(p, v)
		maps.Copy(role, t.rights)
		if t.remark != "" {
			s.remarks = append(s.remarks, Finding{KindRole, p.Role, permissionText(p) + " is " + t.remark, t.remedy})
		}
	}
}

// remedyForCase is empty unless a name exists in another case, which MySQL takes for the same and other databases do not.
func remedyForCase[V any](name string, known map[string]V) Remedy {
	for other := range known {
		if strings.EqualFold(name, other) {
			return remedyCase
		}
	}
	return ""
}

// IsAdmin reports whether a user is an administrator in Nacos.
func (s *Source) IsAdmin(name string) bool { return s.users[name] != nil && s.users[name].admin }

func whyWithheld(u account.User, isDefault func() bool) string {
	switch err := pwhash.Check(u.Hash); {
	case inDirectory(u.Name):
		return "Nacos stores only a placeholder password for a directory user"
	case u.Hash == "":
		return "the source does not show its password hash, which a SQL dump would"
	case err != nil:
		return "its password in Nacos " + err.Error()
	case isDefault():
		return "it has Nacos' default password, which everybody knows"
	}
	return ""
}

// PasswordChecks returns the slow work that Plan would otherwise do in turn: a comparison with Nacos'
// default password for each user who has none in rollcall. The checks can run at the same time.
func (s *Source) PasswordChecks(to *Target) (checks []func() string) {
	for name, u := range s.users {
		if ours := to.users[name]; ours == nil || ours.noPassword && ours.source == "" {
			checks = append(checks, u.withheld)
		}
	}
	return checks
}

// Users lists the names, sorted.
func (s *Source) Users() []string { return sortedKeys(s.users) }

// DependOnVersion reports whether Nacos 2 and 3 give other rights for these rows, as they do for `public:*:*`.
func (r Rows) DependOnVersion() bool {
	return !maps.EqualFunc(NewSource(r, Version{2, 5}).roles, NewSource(r, Version{3, 0}).roles, maps.Equal)
}

// Has reports whether Nacos has a user.
func (s *Source) Has(name string) bool { return s.users[name] != nil }

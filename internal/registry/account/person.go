package account

import (
	"fmt"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/internal/registry"
)

// IssuerLDAP is the Issuer of a Person from the LDAP directory. That of OpenID Connect is a URL.
const IssuerLDAP = "ldap"

// The limits of a Person: bytes of the issuer, the subject and the stamp, and the number of roles.
const (
	maxOutsideText = 255
	maxGroupRoles  = 64
)

// Person says that a user signs in elsewhere. Such a user has NoPassword for good. A value is immutable.
type Person struct {
	User string
	// Issuer and Subject are the identity; User is only its name here.
	Issuer, Subject string
	// Stamp is random, and may end in hashes that describe a directory's entry. Login tokens are bound to it as to a
	// password hash, so they end when the user is deleted.
	Stamp string
	// Roles are those that the person's groups gave at the last login, sorted. Bindings add to them.
	Roles []string
}

// Compare orders by user.
func (p *Person) Compare(o *Person) int { return strings.Compare(p.User, o.User) }

// Clone is a copy with texts of its own.
func (p *Person) Clone() *Person {
	c := &Person{User: strings.Clone(p.User), Issuer: strings.Clone(p.Issuer), Subject: strings.Clone(p.Subject), Stamp: strings.Clone(p.Stamp)}
	for _, role := range p.Roles {
		c.Roles = append(c.Roles, strings.Clone(role))
	}
	return c
}

// Validate checks the texts and the order of the roles. The error is an ErrInvalid.
func (p *Person) Validate() error {
	if err := validateWord("username", p.User, MaxUserName); err != nil {
		return err
	}
	for _, f := range [][2]string{{"issuer", p.Issuer}, {"subject", p.Subject}, {"stamp", p.Stamp}} {
		if err := validateWord(f[0], f[1], maxOutsideText); err != nil {
			return err
		}
	}
	if len(p.Roles) > maxGroupRoles {
		return registry.Invalid("username", p.User, fmt.Sprintf("would get more than %d roles from groups", maxGroupRoles))
	}
	for i, role := range p.Roles {
		if err := validateRole(role); err != nil {
			return err
		}
		if i > 0 && p.Roles[i-1] >= role {
			return registry.Invalid("role", role, "is out of order")
		}
	}
	return nil
}

// Person is the outside identity of a user, nil for a local or unknown one.
func (a *Accounts) Person(user string) *Person {
	byUser := func(p *Person, user string) int { return strings.Compare(p.User, user) }
	if i, found := slices.BinarySearchFunc(a.People, user, byUser); found {
		return a.People[i]
	}
	return nil
}

// PersonOf finds an outside identity, or is nil. It reads the whole list.
func (a *Accounts) PersonOf(issuer, subject string) *Person {
	if i := slices.IndexFunc(a.People, func(p *Person) bool { return p.Subject == subject && p.Issuer == issuer }); i >= 0 {
		return a.People[i]
	}
	return nil
}

// Holds tells whether a user has a role, by a binding or through a group. Has knows only bindings.
func (a *Accounts) Holds(user, role string) bool {
	if p := a.Person(user); p != nil && slices.Contains(p.Roles, role) {
		return true
	}
	return a.Has(user, role)
}

// RolesOf lists the roles that a user Holds, sorted.
func (a *Accounts) RolesOf(user string) (roles []string) {
	for _, b := range a.Bindings {
		if b.User == user {
			roles = append(roles, b.Role)
		}
	}
	if p := a.Person(user); p != nil {
		roles = slices.Compact(slices.Sorted(slices.Values(append(roles, p.Roles...))))
	}
	return roles
}

// SetPerson is a after a login of p, or with a role after that role was bound to p; a itself when that
// changes nothing. A known identity keeps its name and stamp, and a binding keeps its groups' roles. A person who
// is left without any role is deleted. A new one needs a free name, or else ErrUserExists; only one from LDAP, whose
// name is its identity, takes the place of a user without a password.
func (a *Accounts) SetPerson(p *Person, role string) (*Accounts, error) {
	if err := p.Validate(); err != nil {
		return a, err
	}
	next, user, err := a.withPerson(p, role == "")
	switch {
	case err != nil:
	case role != "":
		if err = validateRole(role); err == nil {
			next, err = next.bind(RoleBinding{role, user})
		}
	case len(next.RolesOf(user)) > 0:
	case a.Person(user) == nil:
		return a, nil
	default:
		next, err = next.DropUser(user)
	}
	if err != nil {
		return a, err
	}
	return next, nil
}

// withPerson also returns the user's name.
func (a *Accounts) withPerson(p *Person, setRoles bool) (_ *Accounts, user string, err error) {
	if known := a.PersonOf(p.Issuer, p.Subject); known != nil {
		if !setRoles || slices.Equal(known.Roles, p.Roles) {
			return a, known.User, nil
		}
		changed := *known
		changed.Roles = p.Roles
		p = &changed
	} else if u, found := a.User(p.User); !found {
		if a, err = a.AddUser(User{p.User, NoPassword}); err != nil {
			return nil, "", err
		}
	} else if p.Issuer != IssuerLDAP || u.Hash != NoPassword || a.Person(p.User) != nil {
		return nil, "", registry.ErrUserExists
	}
	next := *a
	next.People = with(without(a.People, p), p)
	return &next, p.User, nil
}

// withoutRole shares the people who do not have the role.
func withoutRole(people []*Person, role string) []*Person {
	people = slices.Clone(people)
	for i, p := range people {
		if at := slices.Index(p.Roles, role); at >= 0 {
			changed := *p
			changed.Roles = slices.Concat(p.Roles[:at], p.Roles[at+1:])
			people[i] = &changed
		}
	}
	return people
}

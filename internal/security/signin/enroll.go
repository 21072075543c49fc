package signin

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/security/signin/outside"
)

// enroll brings the account of an authenticated person up to date, and returns its name. It writes only a change.
func (s *Service) enroll(ctx context.Context, p outside.Profile) (user string, err error) {
	s.store.CatchUp(ctx) // or a node that is behind could miss that a role must go
	accounts := s.store.Accounts()
	known := accounts.PersonOf(p.Issuer, p.Subject)
	want, lost, err := s.afterLogin(accounts, p)
	if known == nil && p.Issuer == account.IssuerLDAP && isLocal(accounts, want.User) {
		return "", nameTaken(want.User)
	} else if err != nil {
		return "", s.logged(outside.Source(p.Issuer), err)
	}
	belongs := len(want.Roles) > 0 || hasBinding(accounts, want.User)
	if belongs != (known != nil) || known != nil && !slices.Equal(known.Roles, want.Roles) {
		switch err := s.store.Enroll(ctx, command.PersonSet{Person: want}); {
		case errors.Is(err, registry.ErrUserExists):
			return "", nameTaken(want.User)
		case errors.Is(err, registry.ErrInvalid), errors.Is(err, registry.ErrTooManyInstances):
			return "", &outside.Refusal{User: want.User, Reason: "the account cannot be stored: " + err.Error()}
		case err != nil:
			return "", err
		}
		if accounts = s.store.Accounts(); len(lost) > 0 {
			s.log.Info("a login took roles away", "user", want.User, "roles", lost, "server", p.Server)
		}
	}
	if stored := accounts.PersonOf(p.Issuer, p.Subject); stored != nil && len(accounts.RolesOf(stored.User)) > 0 {
		return stored.User, nil
	}
	return "", noRole(want.User, p)
}

// afterLogin is the record that a login leaves, and the roles that it takes. With an error the login must change nothing.
func (s *Service) afterLogin(accounts *account.Accounts, p outside.Profile) (want account.Person, lost []string, err error) {
	want = s.personOf(accounts, p)
	if known := accounts.PersonOf(p.Issuer, p.Subject); known != nil {
		lost = slices.DeleteFunc(slices.Clone(known.Roles), func(role string) bool { return slices.Contains(want.Roles, role) })
	}
	source, bound := outside.Source(p.Issuer), hasBinding(accounts, want.User)
	switch {
	case p.Doubt != nil && (len(lost) > 0 || len(want.Roles) == 0 && !bound):
		return want, nil, p.Doubt
	case len(lost) == 0 || len(s.roles[source]) > 0 || bound: // the mapping may have been replaced by bound roles
		return want, lost, nil
	}
	// Other nodes may have the mapping that this one lacks, so it does not delete the account.
	return want, nil, &outside.Refusal{User: want.User, Reason: want.User + " has roles from groups, but this node lacks " + source +
		"-roles: an administrator must add that setting, or else bind a role to the user"}
}

func hasBinding(accounts *account.Accounts, user string) bool {
	return slices.ContainsFunc(accounts.Bindings, func(b account.RoleBinding) bool { return b.User == user })
}

// dependsOnGroups is false for a person whose roles are all bound.
func (s *Service) dependsOnGroups(p outside.Profile) bool {
	accounts := s.store.Accounts()
	user := userOf(accounts, p)
	known := accounts.Person(user)
	return known != nil && len(known.Roles) > 0 || !hasBinding(accounts, user)
}

// personOf is the record that a profile would get.
func (s *Service) personOf(accounts *account.Accounts, p outside.Profile) account.Person {
	return account.Person{User: userOf(accounts, p), Issuer: p.Issuer, Subject: p.Subject, Stamp: newStamp(p),
		Roles: slices.Sorted(maps.Keys(s.grants(p)))}
}

func (s *Service) grants(p outside.Profile) map[string][]string {
	return s.roles[outside.Source(p.Issuer)].Grants(p.Groups)
}

// maxName leaves room in an account name for its prefix and suffix, in bytes.
const maxName = 100

// userOf is a person's account name. People can often choose their name at a provider, so one that is taken gets a suffix
// from the identity.
func userOf(accounts *account.Accounts, p outside.Profile) string {
	if p.Issuer == account.IssuerLDAP {
		return cmp.Or(outside.DirectoryUser(accounts, p.Name), outside.PrefixLDAP+p.Subject)
	}
	if known := accounts.PersonOf(p.Issuer, p.Subject); known != nil {
		return known.User
	}
	name := strings.Map(func(r rune) rune {
		if unicode.IsSpace(r) || !unicode.IsPrint(r) {
			return '_'
		}
		return r
	}, p.Name)
	name = outside.PrefixOIDC + strings.ToValidUTF8(name[:min(len(name), maxName)], "")
	if slices.ContainsFunc(accounts.Users, func(u account.User) bool { return strings.EqualFold(u.Name, name) }) {
		sum := sha256.Sum256([]byte(p.Issuer + " " + p.Subject))
		name += fmt.Sprintf("_%x", sum[:4])
	}
	return name
}

func isLocal(accounts *account.Accounts, user string) bool {
	u, found := accounts.User(user)
	return found && u.Hash != account.NoPassword
}

func nameTaken(user string) error {
	return &outside.Refusal{User: user,
		Reason: "another account is named " + user + ": sign in again, and if that does not help, ask an administrator to delete it"}
}

// shownGroups bounds the groups in a refusal.
const shownGroups = 20

// noRole tells people what an administrator needs to know. A provider cannot be asked for that, unlike a directory.
func noRole(user string, p outside.Profile) error {
	reason := user + " has no role here: ask an administrator"
	if p.Issuer != account.IssuerLDAP {
		groups := groupNames(p)
		reason += fmt.Sprintf(" (subject %q, groups %.100q)", p.Subject, groups[:min(len(groups), shownGroups)])
		if p.Hint != "" {
			reason += "; " + p.Hint
		}
	}
	return &outside.Refusal{User: user, Reason: reason}
}

func groupNames(p outside.Profile) []string {
	names := make([]string, len(p.Groups))
	for i, g := range p.Groups {
		names[i] = g.Name
	}
	return names
}

// Package outside is what a directory or an identity provider says of a person, and how that becomes an account
// name and roles. It opens no connection.
package outside

import (
	"errors"
	"strings"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry/account"
)

// The prefixes of account names. That of LDAP is Nacos'.
const (
	PrefixLDAP = "LDAP_"
	PrefixOIDC = "OIDC_"
)

// Profile is a person as an outside source knows them.
type Profile struct {
	// Issuer and Subject are the identity, as in account.Person.
	Issuer, Subject string
	// Name is what people call the person. It identifies nobody.
	Name string
	// Entry is the DN of a person from LDAP.
	Entry string
	// Aliases are the other names that the entry has. Each is an account of its own.
	Aliases []string
	// Server is the URL that described the person.
	Server string
	Groups []Group
	// Hint says why a provider's groups may be missing, in words that the person may read.
	Hint string
	// Doubt is an *Unavailable if a fault of the source may have hidden groups. Such a profile takes no role away.
	Doubt error
}

// Group is a group that a person belongs to.
type Group struct {
	// Name is spelled as the source spells it.
	Name string
	// Keys are the spellings by which a Mapping finds it.
	Keys []string
}

// Source is apiv1.SourceLDAP or apiv1.SourceOIDC.
func Source(issuer string) string {
	if issuer == account.IssuerLDAP {
		return apiv1.SourceLDAP
	}
	return apiv1.SourceOIDC
}

// SubjectOf is the subject of a name in the directory.
func SubjectOf(name string) string { return Lower(name) }

// Lower changes only ASCII letters. Unicode would make İ an i, and so join names that a directory may keep apart.
func Lower(text string) string {
	return strings.Map(func(r rune) rune {
		if 'A' <= r && r <= 'Z' {
			return r + 'a' - 'A'
		}
		return r
	}, text)
}

// DirectoryUser is the account of a name in the directory, or "" if there is none: the person's, or else a user without a
// password who waits for them, as one imported from Nacos does.
func DirectoryUser(a *account.Accounts, name string) string {
	subject := SubjectOf(name)
	if p := a.PersonOf(account.IssuerLDAP, subject); p != nil {
		return p.User
	}
	if u, _ := a.User(PrefixLDAP + name); u.Hash == account.NoPassword {
		return u.Name
	}
	for _, u := range a.Users {
		if rest, found := strings.CutPrefix(u.Name, PrefixLDAP); found && u.Hash == account.NoPassword && SubjectOf(rest) == subject {
			return u.Name
		}
	}
	return ""
}

// ErrNotProven says that the directory has no such person, or that the password is wrong.
var ErrNotProven = errors.New("unknown to the directory")

// Refusal ends a sign-in for a reason that the caller may read.
type Refusal struct {
	// User is the account name of a person who was proven, or "".
	User   string
	Reason string
}

func (r *Refusal) Error() string { return r.Reason }

// Unavailable says that a source gave no usable response. Its text is for anonymous callers; Cause is for the log and
// for doctor, which shows each node's last one.
type Unavailable struct {
	// Source is such as "the LDAP directory".
	Source string
	Cause  error
}

func (u *Unavailable) Error() string {
	return u.Source + " is unavailable; local accounts still work, and rollcall doctor names the cause"
}

// RoleKept is the error for a binding that was removed, while a group still gives its role.
type RoleKept struct{ Refusal error }

func (e RoleKept) Error() string { return e.Refusal.Error() }

func (e RoleKept) Unwrap() error { return e.Refusal }

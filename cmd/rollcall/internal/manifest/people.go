package manifest

import (
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// prefixes begin the names of people who sign in elsewhere, by source.
var prefixes = map[string]string{apiv1.SourceLDAP: "LDAP_", apiv1.SourceOIDC: "OIDC_"}

// named reports whether a user has the name of a person from a source.
func (u user) named(source string) bool { return strings.HasPrefix(u.Name, prefixes[source]) }

// inDirectory reports whether a user of the cluster is a person from the directory, or becomes one at the first login.
func (u user) inDirectory() bool {
	return u.Source == apiv1.SourceLDAP || u.passwordless && u.named(apiv1.SourceLDAP)
}

func (m *manifest) mayHavePeople() bool {
	return slices.ContainsFunc(m.Users, func(u user) bool { return u.named(apiv1.SourceLDAP) || u.named(apiv1.SourceOIDC) })
}

// identifyPeople gives each user of the file the name and the source that it has, or will have, in the cluster.
func (m *manifest) identifyPeople(l *live, signIn apiv1.SignIn) error {
	seen := map[string]bool{}
	return each(m.lines, "users", m.Users, "", func(u *user, _ string) error {
		if !u.named(apiv1.SourceLDAP) && !u.named(apiv1.SourceOIDC) {
			return nil
		}
		listed := u.Name
		if err := u.identify(l, signIn); err != nil {
			return err
		}
		key := u.Name
		if u.Source == apiv1.SourceLDAP {
			key = strings.ToLower(key)
		} else if u.Source == apiv1.SourceOIDC {
			key = "subject " + u.Subject
		}
		if seen[key] {
			return registry.Invalid("name", listed, "is the same person as an earlier entry")
		}
		seen[key] = true
		return nil
	})
}

func (u *user) identify(l *live, signIn apiv1.SignIn) error {
	if known, found := l.find(*u); found {
		if u.Source != "" && u.Source != known.Source && (u.Source != apiv1.SourceLDAP || !known.inDirectory()) {
			what := "is a local account"
			if known.Source != "" {
				what = "signs in through " + known.Source
			}
			return registry.Invalid("source", u.Source, "does not fit the cluster's user "+known.Name+", who "+what+": delete that user, or correct the entry")
		}
		u.Name, u.Source, u.Subject = known.Name, known.Source, known.Subject
		return nil
	}
	u.absent = true
	sameName := func(other user) bool { return other.Name == u.Name }
	switch directory := u.named(apiv1.SourceLDAP); {
	case directory && signIn.LDAP:
		u.Source = apiv1.SourceLDAP
	case directory: // a password would keep the person out when the directory comes
		u.Source, u.passwordless = "", true
	case u.Source == "" && !signIn.OIDC:
	case !signIn.OIDC:
		return registry.Invalid("source", u.Source, "is not set up on this node: see docs/oidc.md")
	case u.Subject == "":
		return registry.Invalid("name", u.Name, "has not signed in yet, so it needs source: oidc and its subject")
	case slices.ContainsFunc(l.people, sameName) || slices.ContainsFunc(l.Users, sameName):
		return registry.Invalid("name", u.Name, "belongs to somebody with another subject or issuer: choose another name")
	}
	return nil
}

// find returns the user of the cluster whom an entry means: by subject and issuer if it has them, or else by name, in
// any case for the directory.
func (l *live) find(u user) (found user, ok bool) {
	for _, known := range slices.Concat(l.people, l.Users) {
		switch {
		case u.Subject != "" && known.Subject != u.Subject, u.Issuer != "" && known.Issuer != u.Issuer:
		case known.Name == u.Name:
			return known, true
		case u.Subject != "", known.inDirectory() && strings.EqualFold(known.Name, u.Name):
			found, ok = known, true
		}
	}
	return found, ok
}

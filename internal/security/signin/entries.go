package signin

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/security/signin/outside"
)

// marks are hashes of a directory entry's DN, and then of its names. They follow the random part of a person's stamp,
// which every release stores as it is, so an entry's accounts can be found after it is gone. They never grant anything.
type marks []string

// maxMarks fit into a stamp.
const maxMarks = 17

func mark(text string) string {
	sum := sha256.Sum256([]byte(fold(text)))
	return fmt.Sprintf("%x", sum[:6])
}

func marksOf(p outside.Profile) (m marks) {
	if p.Entry == "" {
		return nil
	}
	for _, text := range append([]string{p.Entry, p.Name}, p.Aliases...) {
		m = append(m, mark(text))
	}
	return m
}

func newStamp(p outside.Profile) string {
	m := marksOf(p)
	return strings.Join(append([]string{rand.Text()}, m[:min(len(m), maxMarks)]...), ".")
}

// recorded is empty for an imported user who has not logged in, and for a stamp that is only random.
func recorded(accounts *account.Accounts, user string) marks {
	if p := accounts.Person(user); p != nil {
		return strings.Split(p.Stamp, ".")[1:]
	}
	return nil
}

// accountsOfEntry finds the other accounts of the entry behind a name. The directory is asked only where stamps cannot tell.
func (s *Service) accountsOfEntry(ctx context.Context, accounts *account.Accounts, name string) (users []string, unsure bool) {
	if strings.HasPrefix(name, outside.PrefixOIDC) {
		return nil, false
	}
	login := strings.TrimPrefix(name, outside.PrefixLDAP)
	own := recorded(accounts, outside.DirectoryUser(accounts, login))
	users, unrecorded := sharing(accounts, login, own)
	if len(own) > 0 || !unrecorded || s.directory == nil || isLocal(accounts, name) {
		return users, false
	}
	p, err := s.directory.Find(ctx, login)
	if err != nil {
		return users, true
	}
	users, _ = sharing(accounts, login, marksOf(p))
	return users, false
}

// sharing lists the accounts of other login names that seem to have the same entry, and tells whether any has no marks.
func sharing(accounts *account.Accounts, login string, own marks) (users []string, unrecorded bool) {
	for _, u := range accounts.Users {
		itsLogin, found := strings.CutPrefix(u.Name, outside.PrefixLDAP)
		if !found || u.Hash != account.NoPassword || fold(itsLogin) == fold(login) {
			continue
		}
		its := recorded(accounts, u.Name)
		unrecorded = unrecorded || len(its) == 0
		if oneEntry(login, own, itsLogin, its) {
			users = append(users, u.Name)
		}
	}
	return users, unrecorded
}

// OnePerson reports whether two accounts are the same, or belong to one entry of the directory as far as their names and
// stamps tell. It does not ask the directory.
func OnePerson(accounts *account.Accounts, a, b string) bool {
	first, second := accounts.Person(a), accounts.Person(b)
	if first == nil || second == nil || first.Issuer != account.IssuerLDAP || second.Issuer != account.IssuerLDAP {
		return a == b
	}
	return fold(first.Subject) == fold(second.Subject) || oneEntry(first.Subject, recorded(accounts, a), second.Subject, recorded(accounts, b))
}

// oneEntry reports whether two login names, each with its marks, seem to have the same entry.
func oneEntry(login string, own marks, otherLogin string, other marks) bool {
	return slices.Contains(other, mark(login)) || slices.Contains(own, mark(otherLogin)) || len(own) > 0 && slices.Contains(other, own[0])
}

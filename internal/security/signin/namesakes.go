package signin

import (
	"context"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/text/unicode/norm"

	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/security/signin/outside"
)

// Namesakes are the other accounts that an administrator may have in mind with a name.
type Namesakes struct {
	// Same are company accounts that go by the name: without their prefix, in another case, or in the directory.
	Same []string
	// Similar only look like it, as ann, LDAP_ann and OIDC_ann@example.com do.
	Similar []string
	// Unsure says that neither the accounts nor the directory know the entry's names, so Same may be incomplete.
	Unsure bool
}

// suffix is what userOf adds to a name that is taken.
var suffix = regexp.MustCompile(`_[0-9a-f]{8}$`)

// Namesakes never has the account of exactly that name. After a deletion it needs the accounts from before it.
func (s *Service) Namesakes(ctx context.Context, accounts *account.Accounts, name string) (n Namesakes) {
	n.Same, n.Unsure = s.accountsOfEntry(ctx, accounts, name)
	prefix, rest := split(name)
	for _, u := range accounts.Users {
		itsPrefix, itsRest := split(u.Name)
		chosen := itsRest
		if strings.HasPrefix(u.Name, outside.PrefixOIDC) {
			chosen = suffix.ReplaceAllString(itsRest, "")
		}
		company := itsPrefix != "" && u.Hash == account.NoPassword
		switch {
		case slices.Contains(n.Same, u.Name) || u.Name == name:
		case company && (rest == itsRest && (prefix == "" || prefix == itsPrefix) || prefix == "" && rest == chosen):
			n.Same = append(n.Same, u.Name)
		case mailbox(rest) == mailbox(chosen):
			n.Similar = append(n.Similar, u.Name)
		}
	}
	return n
}

// fold removes differences of case and width.
func fold(name string) string { return strings.ToLower(norm.NFKC.String(strings.TrimSpace(name))) }

// split returns the prefix of a company account, if any, and the rest, both folded.
func split(name string) (prefix, rest string) {
	name = fold(name)
	for _, prefix := range []string{outside.PrefixLDAP, outside.PrefixOIDC} {
		if rest, found := strings.CutPrefix(name, strings.ToLower(prefix)); found {
			return prefix, rest
		}
	}
	return "", name
}

func mailbox(name string) string {
	box, _, _ := strings.Cut(name, "@")
	return box
}

package httpapi

import (
	"slices"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/config/draft"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/security/auth"
	"github.com/rollcall-io/rollcall/internal/security/signin"
)

// The owner of a draft begins with one of these. A person from a directory or a provider goes by issuer and subject,
// because their account may be deleted and come back under another name.
const ownerUser, ownerToken, ownerPerson = "user ", "token ", "person "

// draftCaller is the configservice.Drafter of a request.
type draftCaller struct {
	requestCaller
	accounts Reader
}

func (c draftCaller) May(action byte, k config.Key) bool {
	return c.r.Rights != nil && c.r.Rights.Authorize(c.r.Caller, auth.Action(action), auth.Config(k.Namespace, k.Group, k.DataID)) == nil
}

func (c draftCaller) Owner() string {
	if name := c.r.Caller.APIToken(); name != "" {
		return ownerToken + name
	}
	if p := c.accounts.Accounts().Person(c.Name()); p != nil {
		return ownerOf(p)
	}
	return ownerUser + c.Name()
}

func ownerOf(p *account.Person) string { return ownerPerson + p.Issuer + " " + p.Subject }

func (c draftCaller) Author(owner string) (may draft.Rights, isCaller bool) {
	accounts := c.accounts.Accounts()
	if name, isToken := strings.CutPrefix(owner, ownerToken); isToken {
		return rightsOfToken(accounts.Token(name)), name == c.r.Caller.APIToken()
	}
	user := userOf(accounts, owner)
	may = func(action byte, k config.Key) bool {
		return auth.Allowed(accounts, user, auth.Config(k.Namespace, k.Group, k.DataID), auth.Action(action))
	}
	return may, c.r.Caller.APIToken() == "" && signin.OnePerson(accounts, user, c.Name())
}

// userOf is the present name of an owner, or "", which no account has.
func userOf(accounts *account.Accounts, owner string) string {
	if name, isUser := strings.CutPrefix(owner, ownerUser); isUser {
		return name
	}
	issuer, subject, _ := strings.Cut(strings.TrimPrefix(owner, ownerPerson), " ")
	if p := accounts.PersonOf(issuer, subject); p != nil {
		return p.User
	}
	return ""
}

// rightsOfToken are none for one that is revoked, and so nil, or that has ended.
func rightsOfToken(t *account.APIToken) draft.Rights {
	return func(action byte, k config.Key) bool {
		return t != nil && time.Now().UnixMilli() < t.Expires && strings.IndexByte(t.ConfigAction, action) >= 0 &&
			(slices.Contains(t.Namespaces, k.Namespace) || slices.Contains(t.Namespaces, account.AllNamespaces))
	}
}

package accountsync

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// doubt says why a directory user may be unable to log in. Its detail never varies, because --keep records it.
type doubt struct {
	detail string
	remedy Remedy
}

var (
	notFound   = doubt{"cannot log in: the directory does not have this name", remedyNotFound}
	notChecked = doubt{"not checked: the lookup in the directory failed", remedyNotChecked}
)

// lookUpPeople asks the directory for each of Nacos' directory users, also for those that are not copied yet.
func (t *Target) lookUpPeople(ctx context.Context, c *api.Client, from *Source) error {
	people := slices.DeleteFunc(from.Users(), func(name string) bool {
		return !inDirectory(name) || t.users[name] != nil && !t.users[name].noPassword
	})
	if !t.directory || len(people) == 0 {
		return nil
	}
	t.doubts = map[string]doubt{}
	down := false // so that an outage costs one timeout, and not one for each user
	for _, name := range people {
		if down {
			t.doubts[name] = notChecked
		} else if err := c.FindInDirectory(ctx, name); api.IsNotFound(err) {
			t.doubts[name] = notFound
		} else if err != nil {
			t.doubts[name], down = notChecked, errors.Is(err, api.ErrUnavailable)
		}
	}
	return ctx.Err()
}

// inDirectory reports whether a name is that of a person from the LDAP directory, on either side.
func inDirectory(name string) bool { return strings.HasPrefix(name, "LDAP_") }

// signsIn reports whether rollcall's user is a person from the directory, or becomes one at the first login.
func (p pair) signsIn(name string) bool {
	ours := p.to.users[name]
	return p.to.directory && inDirectory(name) && ours != nil && ours.noPassword
}

// twin is another user of rollcall who may get the logins of a directory user, because case does not count there.
func (p pair) twin(name string) (first string) {
	if p.to.users[name].source != "" {
		return ""
	}
	for other := range p.to.users {
		if other != name && strings.EqualFold(other, name) && inDirectory(other) && (first == "" || other < first) {
			first = other
		}
	}
	return first
}

func (u *targetUser) hasBinding() bool { return u.admin || len(u.roles) > 0 }

// spellAs renames the directory users who have signed in to rollcall under another case. A copy under Nacos'
// spelling would be a second user, whose roles nobody gets.
func (s *Source) spellAs(ours []apiv1.User) {
	people := map[string]string{}
	for _, u := range ours {
		if u.Source == apiv1.SourceLDAP {
			people[strings.ToLower(u.Name)] = u.Name
		}
	}
	for _, name := range s.Users() {
		if spelled := people[strings.ToLower(name)]; inDirectory(name) && spelled != "" && !s.Has(spelled) {
			s.users[spelled] = s.users[name]
			s.users[spelled].Name = spelled
			delete(s.users, name)
		}
	}
}

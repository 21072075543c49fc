package accountsync

import (
	"strings"

	"github.com/rollcall-io/rollcall/internal/apiv1"
)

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

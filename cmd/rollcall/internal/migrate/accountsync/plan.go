package accountsync

import (
	"maps"
	"net/http"
	"slices"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/security/pwhash"
)

// Choices are what the operator has decided.
type Choices struct {
	// Admins become administrators if they are in Nacos, and rollcall's user of that name is Nacos'.
	Admins []string
	// Take has the IDs of users and roles that become as in Nacos, whatever they are now. If it has any, no
	// other user is copied. It changes none of rollcall's administrators.
	Take map[string]bool
	// Skip has the IDs of users that are not copied.
	Skip map[string]bool
}

// Plan returns the steps that copy accounts, and changes the target to what it is after them. The steps must be
// made in order, and none after one that failed. Then no password from Nacos ever has a right that it had not there.
func Plan(from *Source, to *Target, choices Choices) []Step {
	p := planner{pair: pair{from, to}, Choices: choices, usable: map[string]bool{}, filled: map[string]bool{}}
	for role := range from.roles {
		p.usable[role] = p.Take[ID(KindRole, role)] || p.roleFits(role)
	}
	for _, name := range sortedKeys(to.users) {
		if p.takes(name) && from.users[name] == nil {
			p.deleteUser(name)
		}
	}
	for _, role := range sortedKeys(from.roles) {
		if p.Take[ID(KindRole, role)] {
			p.takeRole(role)
		}
	}
	copied := slices.DeleteFunc(sortedKeys(from.users), func(name string) bool { return !p.copies(name) })
	for _, name := range copied {
		p.prepareUser(from.users[name])
	}
	for _, name := range copied {
		p.setPassword(from.users[name])
	}
	for _, name := range p.Admins {
		samePerson := slices.Contains(copied, name) || from.Has(name) && p.samePassword(name)
		if from.IsAdmin(name) && samePerson && !p.Skip[ID(KindUser, name)] && !to.users[name].admin {
			p.add(bindingStep(http.MethodPut, account.RoleAdmin, name))
			to.users[name].admin = true
		}
	}
	return p.steps
}

// pair is both sides.
type pair struct {
	from *Source
	to   *Target
}

// samePassword reports whether both sides have one hash, and so the same person.
func (p pair) samePassword(name string) bool {
	return p.to.users[name] != nil && p.to.users[name].fingerprint == pwhash.Fingerprint(p.from.users[name].Hash)
}

// roleFits reports whether a role has Nacos' rights, or can get them without any effect on a user who can log in.
func (p pair) roleFits(role string) bool {
	theirs, ours := p.from.roles[role], p.to.rightsOf(role)
	inUse := p.to.roles[role].grouped || slices.ContainsFunc(p.to.roles[role].users, func(name string) bool {
		u, original := p.to.users[name], p.from.users[name]
		return u == nil || !u.noPassword || original == nil || !slices.Contains(original.roles, role)
	})
	abandoned := !p.to.roles[role].held() && len(ours) > 0
	return maps.Equal(ours, theirs) || !inUse && !abandoned && len(ours.without(theirs)) == 0
}

// unfinished reports whether a user is missing, or has no password and no right beyond those in Nacos.
func (p pair) unfinished(name string) bool {
	theirs, ours := p.from.users[name], p.to.users[name]
	if ours != nil && ours.source == apiv1.SourceOIDC {
		return false
	}
	widens := func(role string) bool {
		return !slices.Contains(theirs.roles, role) || len(p.to.rightsOf(role).without(p.from.roles[role])) > 0
	}
	return ours == nil || ours.noPassword && (theirs.admin || !ours.admin && !slices.ContainsFunc(ours.roles, widens))
}

type planner struct {
	pair
	Choices
	// usable are the roles that users may be bound to, and filled those that have all their rights.
	usable, filled map[string]bool
	steps          []Step
}

func (p *planner) add(s Step) { p.steps = append(p.steps, s) }

func (p *planner) takes(user string) bool {
	return p.Take[ID(KindUser, user)] && p.to.users[user] != nil && !p.to.users[user].admin
}

func (p *planner) copies(user string) bool {
	id := ID(KindUser, user)
	if p.to.IsAdmin(user) && !slices.Contains(p.Admins, user) { // its password would administer the cluster
		return false
	}
	if len(p.Take) == 0 {
		return !p.Skip[id] && p.unfinished(user)
	}
	// A user in use keeps its roles and password until each of those roles is settled.
	unsettled := func(role string) bool { return !p.usable[role] && slices.Contains(p.to.users[user].roles, role) }
	return p.Take[id] && p.unfinished(user) || p.takes(user) && !slices.ContainsFunc(p.from.users[user].roles, unsettled)
}

// takeRole grants before it revokes, so that a right that stays is never missing. It also binds the users who were
// copied while the role was left alone.
func (p *planner) takeRole(role string) {
	ours, theirs := p.to.roles[role], p.from.roles[role]
	present := ours.permissions
	ours.permissions = slices.DeleteFunc(slices.Clone(present), func(one account.Permission) bool { return len(rightsOf(one).without(theirs)) > 0 })
	if p.to.roles[role] = ours; ours.held() {
		p.fill(role)
	}
	for _, one := range present {
		if !slices.Contains(ours.permissions, one) {
			p.add(permissionStep(http.MethodDelete, one))
		}
	}
	for _, name := range sortedKeys(p.from.users) {
		if slices.Contains(p.from.users[name].roles, role) && (p.samePassword(name) || p.signsIn(name)) {
			p.bind(role, name)
		}
	}
}

// prepareUser gives a user everything but the password.
func (p *planner) prepareUser(u *sourceUser) {
	if ours := p.to.users[u.Name]; ours != nil && ours.placeholder {
		p.deleteUser(u.Name)
	}
	if p.to.users[u.Name] == nil {
		p.add(userStep(KindUser, apiv1.ImportedUser{User: u.Name}))
		p.to.users[u.Name] = &targetUser{noPassword: true, fingerprint: pwhash.Fingerprint(account.NoPassword)}
	}
	if !u.admin || p.Take[ID(KindUser, u.Name)] { // no role gives an administrator of Nacos more than it had
		for _, role := range without(p.to.users[u.Name].roles, u.roles) {
			p.add(bindingStep(http.MethodDelete, role, u.Name))
			p.to.unbind(role, u.Name)
		}
	}
	for _, role := range u.roles {
		if p.usable[role] {
			p.bind(role, u.Name)
		}
	}
}

func (p *planner) deleteUser(name string) {
	p.add(newStep(KindUser, name, http.MethodDelete, "user", name))
	for _, role := range p.to.users[name].roles {
		p.to.unbind(role, name)
	}
	delete(p.to.users, name)
}

// bind also fills the role, which takes permissions only while it has a user.
func (p *planner) bind(role, user string) {
	if u, r := p.to.users[user], p.to.roles[role]; !slices.Contains(u.roles, role) && !slices.Contains(u.groupRoles, role) {
		p.add(bindingStep(http.MethodPut, role, user))
		u.roles, r.users = append(u.roles, role), append(r.users, user)
		p.to.roles[role] = r
	}
	p.fill(role)
}

func (p *planner) fill(role string) {
	if p.filled[role] {
		return
	}
	r := p.to.roles[role]
	for _, one := range p.from.roles[role].without(p.to.rightsOf(role)).permissions(role) {
		p.add(permissionStep(http.MethodPut, one))
		r.permissions = append(r.permissions, one)
	}
	p.to.roles[role], p.filled[role] = r, true
}

func (p *planner) setPassword(u *sourceUser) {
	if ours := p.to.users[u.Name]; !p.samePassword(u.Name) && u.withheld() == "" && ours.source == "" {
		p.add(userStep(KindPassword, apiv1.ImportedUser{User: u.Name, Hash: u.Hash, Replaces: ours.fingerprint}))
		ours.noPassword, ours.fingerprint = false, pwhash.Fingerprint(u.Hash)
	}
}

func sortedKeys[V any](m map[string]V) []string { return slices.Sorted(maps.Keys(m)) }

package accountsync

import (
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry/account"
)

// Finding is one way in which a user or a role differs between the sides.
type Finding struct {
	Kind, Name, Detail string
	// Remedy is empty if nobody needs to act.
	Remedy Remedy
}

// Remedy is a sentence that says what to do.
type Remedy string

// RemedyAdmin is the one remedy for something that an import was not asked to copy.
const RemedyAdmin Remedy = "Before clients log in as Nacos' administrator, import it with --accounts --admin USER, or give it a role with rollcall accounts bind. If nobody does, use --keep 'NAME'."

// RemedyImport is that of everything that the next import would change.
const RemedyImport Remedy = "To copy passwords, roles and permissions, run rollcall import SOURCE --accounts."

const (
	remedyPassword   Remedy = "Set a password with rollcall accounts password USER, and give it to the user's applications."
	remedyLDAP       Remedy = "Let rollcall sign people in through the same directory, as docs/ldap.md describes. If nobody needs the user, run rollcall import SOURCE --keep 'NAME'."
	remedyNotFound   Remedy = "Check ldap-user-base, ldap-user-attribute and ldap-user-filter. If the person has left, run rollcall import SOURCE --keep 'NAME'."
	remedyNotChecked Remedy = "To see why the lookup in the directory fails, run rollcall accounts explain USER and rollcall doctor."
	remedySettle     Remedy = "To settle a user or role, run rollcall import SOURCE with --take 'NAME' for Nacos' side or --keep 'NAME' for rollcall's."
	remedyOurAdmin   Remedy = "An import changes none of rollcall's administrators: use rollcall accounts, or accept the difference with rollcall import SOURCE --keep 'NAME'."
	remedyWithAdmin  Remedy = "To give Nacos' password to an administrator of rollcall, run rollcall import SOURCE --accounts --admin USER."
	remedyBind       Remedy = "A role with other permissions than in Nacos is given to no user: take the role with rollcall import SOURCE --take 'role/NAME', or run rollcall accounts bind USER ROLE."
	remedyCase       Remedy = "Names that differ only in case may be one in Nacos' database: spell them alike there, or run rollcall import SOURCE --keep 'NAME'."
	remedyGrant      Remedy = "Grant by hand what a role lacks, with rollcall accounts grant, then run rollcall import SOURCE --keep 'NAME'."
	remedyNamespace  Remedy = "If applications use that display name as their namespace id, create the namespace with this id in rollcall, then run rollcall import SOURCE --take 'NAME'. If none does, use --keep 'NAME'."
	remedyRename     Remedy = "Replace in Nacos a name that rollcall cannot hold, or leave it behind with rollcall import SOURCE --keep 'NAME'."
)

// Compare lists the differences, by kind and name. wasInNacos tells a user who was deleted there from one of rollcall's own.
func Compare(from *Source, to *Target, wasInNacos func(user string) bool) []Finding {
	p, all := pair{from, to}, slices.Clone(from.remarks)
	for name := range from.users {
		all = append(all, p.login(name), p.userRoles(name), p.adminRole(name))
	}
	for name := range to.users {
		switch {
		case from.users[name] != nil:
		case wasInNacos(name) && (!to.users[name].noPassword || p.signsIn(name) && to.users[name].hasBinding()):
			all = append(all, Finding{KindUser, name, "deleted in Nacos, but can log in to rollcall", p.settling(name)})
		case to.users[name].source != "" && !to.users[name].hasBinding(): // they come and go with their groups
		case name != account.FirstUser:
			all = append(all, Finding{KindUser, name, "only in rollcall", ""})
		}
	}
	for role := range from.roles {
		all = append(all, p.roleRights(role))
	}
	all = slices.DeleteFunc(all, func(f Finding) bool { return f.Detail == "" })
	slices.SortStableFunc(all, func(a, b Finding) int { return strings.Compare(ID(a.Kind, a.Name), ID(b.Kind, b.Name)) })
	return all
}

// Copied lists the users of Nacos whose account in rollcall is, or waits to become, the same.
func Copied(from *Source, to *Target) []string {
	return slices.DeleteFunc(from.Users(), func(name string) bool {
		return to.users[name] == nil || !to.users[name].noPassword && !pair{from, to}.samePassword(name)
	})
}

// SeemsFinished reports whether a user of Nacos can log in to rollcall, with the same password or through the directory.
// A right that it lacks may then have been revoked.
func SeemsFinished(from *Source, to *Target, name string) bool {
	p := pair{from, to}
	return to.Has(name) && (p.samePassword(name) || p.signsIn(name))
}

// settling is the remedy for a user with other rights.
func (p pair) settling(name string) Remedy {
	if p.to.IsAdmin(name) {
		return remedyOurAdmin
	}
	return remedySettle
}

func (p pair) login(name string) Finding {
	f := Finding{Kind: KindUser, Name: name}
	switch theirs, ours := p.from.users[name], p.to.users[name]; {
	case ours == nil:
		f.Detail, f.Remedy = "cannot log in: not in rollcall", RemedyImport
	case p.samePassword(name):
	case ours.source == apiv1.SourceOIDC:
		f.Detail, f.Remedy = "cannot log in: the name belongs to a person who signs in through OpenID Connect", remedyRename
	case p.signsIn(name) && p.to.doubts[name] != doubt{}:
		f.Detail, f.Remedy = p.to.doubts[name].detail, p.to.doubts[name].remedy
	case p.signsIn(name) && p.twin(name) != "":
		f.Detail, f.Remedy = "may not get its roles: the directory takes it for "+p.twin(name), remedyCase
	case p.signsIn(name):
	case inDirectory(name) && ours.noPassword:
		f.Detail, f.Remedy = "cannot log in: "+theirs.withheld(), remedyLDAP
	case ours.placeholder && !ours.noPassword:
		f.Detail, f.Remedy = "cannot log in: an earlier import gave it a random password", p.settling(name)
	case !ours.noPassword && theirs.Hash == "":
		f.Detail = "the password is not compared: the source does not show its hash"
	case !ours.noPassword && name == account.FirstUser && ours.admin:
		f.Detail, f.Remedy = "its password is not copied: rollcall has its own administrator of this name", remedyOurAdmin
	case !ours.noPassword:
		f.Detail = "its password was set separately on the two sides, and may differ"
	case theirs.withheld() != "":
		f.Detail, f.Remedy = "cannot log in: "+theirs.withheld(), remedyPassword
	case p.unfinished(name) && ours.admin:
		f.Detail, f.Remedy = "cannot log in: no password in rollcall", remedyWithAdmin
	case p.unfinished(name):
		f.Detail, f.Remedy = "cannot log in: no password in rollcall", RemedyImport
	default:
		f.Detail, f.Remedy = "cannot log in: its password would have more rights than in Nacos", p.settling(name)
	}
	return f
}

func (p pair) userRoles(name string) Finding {
	theirs, ours := p.from.users[name], p.to.users[name]
	if ours == nil {
		return Finding{}
	}
	lacking, extra := without(without(theirs.roles, ours.roles), ours.groupRoles), without(ours.roles, theirs.roles)
	if ours.admin && !theirs.admin {
		extra = append(extra, account.RoleAdmin)
	}
	f := Finding{KindUser, name, difference("roles", lacking, extra), p.settling(name)}
	if theirs.admin && (ours.admin || len(lacking) == 0) { // no role gives more than Nacos did
		f.Remedy = ""
	} else if p.unfinished(name) && slices.ContainsFunc(lacking, p.roleFits) {
		f.Remedy = RemedyImport
	} else if len(extra) == 0 && !slices.ContainsFunc(lacking, p.roleFits) {
		f.Remedy = remedyBind
	}
	return f
}

// adminRole needs action if the user may do nothing at all, since many applications log in as Nacos' administrator.
func (p pair) adminRole(name string) Finding {
	switch ours := p.to.users[name]; {
	case !p.from.IsAdmin(name) || ours == nil || ours.admin || slices.Contains(ours.groupRoles, account.RoleAdmin):
		return Finding{}
	case len(ours.roles)+len(ours.groupRoles) == 0:
		return Finding{KindUser, name, "an administrator in Nacos, and without any role in rollcall", RemedyAdmin}
	}
	return Finding{KindUser, name, "an administrator only in Nacos", ""}
}

// roleRights is silent about a role that rollcall lacks: its users are named.
func (p pair) roleRights(role string) Finding {
	theirs, ours := p.from.roles[role], p.to.rightsOf(role)
	if !p.to.roles[role].held() && len(ours) == 0 {
		return Finding{}
	}
	f := Finding{KindRole, role, difference("permissions", theirs.without(ours).texts(), ours.without(theirs).texts()), remedySettle}
	if p.roleFits(role) {
		f.Remedy = RemedyImport
	}
	return f
}

func difference(what string, theirs, ours []string) string {
	var parts []string
	if len(theirs) > 0 {
		parts = append(parts, what+" only in Nacos: "+strings.Join(theirs, ", "))
	}
	if len(ours) > 0 {
		parts = append(parts, what+" only in rollcall: "+strings.Join(ours, ", "))
	}
	return strings.Join(parts, "; ")
}

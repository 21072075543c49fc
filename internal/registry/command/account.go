package command

import "github.com/rollcall-io/rollcall/internal/registry/account"

// AuthInit sets up accounts: the key that signs tokens and the first account, an
// administrator. Only the first one takes effect, for later ones see Accounts.Init.
type AuthInit struct {
	Key   string
	Admin account.User
}

// AuthModeSet stores the cluster's decision on who needs a login. account.AuthUnset is refused.
type AuthModeSet struct{ Mode account.AuthMode }

// The commands about accounts. Each does what the method of Accounts does that its comment
// names, and answers the same errors.
type (
	// UserCreate is Accounts.AddUser.
	UserCreate struct{ User account.User }
	// UserUpdate is Accounts.SetUser.
	UserUpdate struct{ User account.User }
	// UserDelete is Accounts.DropUser.
	UserDelete struct{ Name string }
	// RoleAdd is Accounts.Grant.
	RoleAdd struct{ Binding account.RoleBinding }
	// RoleRemove is Accounts.Revoke.
	RoleRemove struct{ Binding account.RoleBinding }
	// AdminSet is Accounts.SetAdmin.
	AdminSet struct {
		User  string
		Admin bool
	}
	// PermissionAdd is Accounts.Allow.
	PermissionAdd struct{ Permission account.Permission }
	// PermissionAhead is Accounts.AllowAhead.
	PermissionAhead struct{ Permission account.Permission }
	// PersonSet is Accounts.SetPerson.
	PersonSet struct {
		Person account.Person
		Role   string
	}
	// PermissionRemove is Accounts.Forbid.
	PermissionRemove struct{ Permission account.Permission }
	// TokenCreate is Accounts.AddToken.
	TokenCreate struct{ Token account.APIToken }
	// TokenRevoke is Accounts.DropToken.
	TokenRevoke struct{ Name string }
	// Logout is Accounts.LogOut.
	Logout struct {
		User  string
		Login account.Login
	}
)

// ApplyToAccounts returns the accounts after c; ok is false when c is no command about accounts.
// When c is refused or changes nothing, next is a itself.
func ApplyToAccounts(a *account.Accounts, c Command) (next *account.Accounts, ok bool, err error) {
	switch c := c.(type) {
	case AuthInit:
		next, err = a.Init(c.Key, c.Admin)
	case UserCreate:
		next, err = a.AddUser(c.User)
	case UserUpdate:
		next, err = a.SetUser(c.User)
	case UserDelete:
		next, err = a.DropUser(c.Name)
	case RoleAdd:
		next, err = a.Grant(c.Binding)
	case RoleRemove:
		next, err = a.Revoke(c.Binding)
	case AdminSet:
		next, err = a.SetAdmin(c.User, c.Admin)
	case PermissionAdd:
		next, err = a.Allow(c.Permission)
	case PermissionAhead:
		next, err = a.AllowAhead(c.Permission)
	case PersonSet:
		next, err = a.SetPerson(&c.Person, c.Role)
	case PermissionRemove:
		next = a.Forbid(c.Permission)
	case TokenCreate:
		next, err = a.AddToken(&c.Token)
	case TokenRevoke:
		next = a.DropToken(c.Name)
	case Logout:
		next = a.LogOut(c.User, c.Login)
	default:
		return a, false, nil
	}
	return next, true, err
}

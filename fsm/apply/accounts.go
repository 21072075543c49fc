package apply

import (
	"strings"

	"github.com/rollcall-io/rollcall/fsm/txn"
	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/security/rotation"
)

// accounts carries out a command about accounts. The rules are those of
// account.Accounts.
func accounts(t *txn.Tx, c command.Command) command.Result {
	next, _, err := command.ApplyToAccounts(t.State.Accounts, ownAccounts(c))
	if err != nil {
		return t.Refuse(err)
	}
	return setAccounts(t, next)
}

func signingKey(t *txn.Tx, c rotation.Change) command.Result {
	next, err := c.Apply(t.State.Accounts)
	if err != nil {
		return t.Refuse(err)
	}
	return setAccounts(t, next)
}

func authModeSet(t *txn.Tx, c command.AuthModeSet) command.Result {
	if c.Mode == account.AuthUnset {
		return t.Refuse(registry.Invalid("mode", "", "is missing"))
	}
	before := t.State.Globals.AuthMode
	t.State.Globals.AuthMode = c.Mode
	return t.Done(c.Mode != before)
}

// setAccounts replaces the accounts, with the digest.
func setAccounts(t *txn.Tx, next *account.Accounts) command.Result {
	before := t.State.Accounts
	if next == before {
		return t.Done(false)
	}
	t.State.Accounts = next
	compareLists(t, before.Users, next.Users, codec.AppendUser)
	compareLists(t, before.Bindings, next.Bindings, codec.AppendBinding)
	compareLists(t, before.Permissions, next.Permissions, codec.AppendPermission)
	compareLists(t, before.Tokens, next.Tokens, codec.AppendAPIToken)
	compareLists(t, before.Logouts, next.Logouts, codec.AppendLogouts)
	compareLists(t, before.People, next.People, codec.AppendPerson)
	if before.Key != next.Key {
		if before.Key != "" {
			t.DropRecord(codec.AppendAuthKey(nil, before.Key))
		}
		t.AddRecord(codec.AppendAuthKey(nil, next.Key))
	}
	if !before.Keys.IsZero() {
		t.DropRecord(codec.AppendKeyRing(nil, &before.Keys))
	}
	if !next.Keys.IsZero() {
		t.AddRecord(codec.AppendKeyRing(nil, &next.Keys))
	}
	return t.Done(true)
}

// compareLists updates the digest for every value that only one of two sorted lists has.
func compareLists[T interface {
	comparable
	Compare(T) int
}](t *txn.Tx, before, next []T, record func([]byte, T) []byte) {
	for len(before) > 0 || len(next) > 0 {
		switch {
		case len(next) == 0 || len(before) > 0 && before[0].Compare(next[0]) < 0:
			t.DropRecord(record(nil, before[0]))
			before = before[1:]
		case len(before) == 0 || next[0].Compare(before[0]) < 0:
			t.AddRecord(record(nil, next[0]))
			next = next[1:]
		default:
			if before[0] != next[0] {
				t.DropRecord(record(nil, before[0]))
				t.AddRecord(record(nil, next[0]))
			}
			before, next = before[1:], next[1:]
		}
	}
}

// ownAccounts is a command whose texts are no parts of its log entry.
func ownAccounts(c command.Command) command.Command {
	switch c := c.(type) {
	case command.AuthInit:
		return command.AuthInit{Key: strings.Clone(c.Key), Admin: c.Admin.Clone()}
	case command.UserCreate:
		return command.UserCreate{User: c.User.Clone()}
	case command.UserUpdate:
		return command.UserUpdate{User: c.User.Clone()}
	case command.RoleAdd:
		return command.RoleAdd{Binding: c.Binding.Clone()}
	case command.AdminSet:
		return command.AdminSet{User: strings.Clone(c.User), Admin: c.Admin}
	case command.PersonSet:
		return command.PersonSet{Person: *c.Person.Clone(), Role: strings.Clone(c.Role)}
	case command.PermissionAhead:
		return command.PermissionAhead{Permission: c.Permission.Clone()}
	case command.PermissionAdd:
		return command.PermissionAdd{Permission: c.Permission.Clone()}
	}
	return c
}

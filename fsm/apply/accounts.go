package apply

import (
	"strings"

	"github.com/rollcall-io/rollcall/fsm/state"
	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/registry/command"
)

// accounts carries out a command about accounts. The rules are those of
// account.Accounts.
func (t *Tx) accounts(c command.Command) command.Result {
	before := t.state.Accounts
	next, _, err := command.ApplyToAccounts(before, ownAccounts(c))
	if err != nil {
		return t.refuse(err)
	}
	if next == before {
		return t.done(false)
	}
	t.state.Accounts = next
	compareLists(before.Users, next.Users, codec.AppendUser, t.sumRecord)
	compareLists(before.Bindings, next.Bindings, codec.AppendBinding, t.sumRecord)
	compareLists(before.Permissions, next.Permissions, codec.AppendPermission, t.sumRecord)
	if before.Key != next.Key {
		t.sumRecord(codec.AppendAuthKey(nil, next.Key), true)
	}
	return t.done(true)
}

// sumRecord brings the sum up to date for a record that came or went.
func (t *Tx) sumRecord(record []byte, came bool) {
	if came {
		t.state.Sum.Add(state.HashOf(record))
	} else {
		t.state.Sum.Sub(state.HashOf(record))
	}
}

// compareLists reports every value that only one of two sorted lists has, as its record.
func compareLists[T interface {
	comparable
	Compare(T) int
}](before, next []T, record func([]byte, T) []byte, report func(record []byte, came bool)) {
	for len(before) > 0 || len(next) > 0 {
		switch {
		case len(next) == 0 || len(before) > 0 && before[0].Compare(next[0]) < 0:
			report(record(nil, before[0]), false)
			before = before[1:]
		case len(before) == 0 || next[0].Compare(before[0]) < 0:
			report(record(nil, next[0]), true)
			next = next[1:]
		default:
			if before[0] != next[0] {
				report(record(nil, before[0]), false)
				report(record(nil, next[0]), true)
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
	case command.PermissionAdd:
		return command.PermissionAdd{Permission: c.Permission.Clone()}
	}
	return c
}

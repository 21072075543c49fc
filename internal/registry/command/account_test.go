package command

import (
	"errors"
	"fmt"
	"reflect"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/account"
)

func user(name string) account.User {
	return account.User{Name: name, Hash: "$2a$10$" + strings.Repeat("x", 53)}
}

// A refused or empty command returns the very value that it was given, and no command
// changes it.
func TestAccounts_Immutable(t *testing.T) {
	t.Parallel()
	a := new(account.Accounts)
	for _, c := range []Command{
		AuthInit{Key: strings.Repeat("k", 32), Admin: user("admin")},
		UserCreate{User: user("bob")}, UserCreate{User: user("alice")},
		RoleAdd{Binding: account.RoleBinding{Role: "ops", User: "alice"}}, RoleAdd{Binding: account.RoleBinding{Role: "ops", User: "bob"}},
		PermissionAdd{Permission: account.Permission{Role: "ops", Resource: "dev:*:*", Action: "r"}},
		UserUpdate{User: user("alice")}, UserDelete{Name: "bob"},
		PermissionRemove{Permission: account.Permission{Role: "ops", Resource: "dev:*:*", Action: "r"}},
	} {
		before := fmt.Sprintf("%+v", *a)
		next, ok, err := ApplyToAccounts(a, c)
		if !ok || err != nil || next == a {
			t.Fatalf("%+v: %v, changed %t", c, err, next != a)
		}
		if after := fmt.Sprintf("%+v", *a); after != before {
			t.Fatalf("%+v changed %s into %s", c, before, after)
		}
		a = next
	}
	want := []account.RoleBinding{{Role: account.RoleAdmin, User: "admin"}, {Role: "ops", User: "alice"}}
	if !reflect.DeepEqual(a.Bindings, want) || len(a.Users) != 2 || len(a.Permissions) != 0 {
		t.Errorf("%+v", a)
	}
	for _, c := range []Command{
		UserDelete{Name: "nobody"}, RoleRemove{Binding: account.RoleBinding{Role: "ops", User: "bob"}}, RoleAdd{Binding: account.RoleBinding{Role: "ops", User: "alice"}},
		UserCreate{User: user("alice")}, UserDelete{Name: "admin"}, PermissionAdd{Permission: account.Permission{Role: "none", Resource: "*", Action: "r"}},
		PermissionAdd{Permission: account.Permission{Role: "ops", Resource: "*", Action: "x"}}, UserCreate{User: user(" a")}, AuthInit{Key: "short"},
	} {
		if next, _, _ := ApplyToAccounts(a, c); next != a {
			t.Errorf("%+v changed the accounts", c)
		}
	}
	if _, ok, _ := ApplyToAccounts(a, NoOp{}); ok {
		t.Error("NoOp is taken for a command about accounts")
	}
}

func TestAccounts_Limits(t *testing.T) {
	t.Parallel()
	a := &account.Accounts{}
	for i := range account.MaxUsers {
		a.Users = append(a.Users, user(fmt.Sprintf("u%05d", i)))
	}
	if _, err := a.AddUser(user("z")); !errors.Is(err, registry.ErrInvalid) {
		t.Errorf("one account too many: %v", err)
	}
	for name, u := range map[string]account.User{
		"empty": user(""), "long": user(strings.Repeat("x", account.MaxUserName+1)), "no hash": {Name: "a", Hash: "secret"},
		"control": user("a\nb"),
	} {
		if account.ValidateUser(u) == nil {
			t.Errorf("%s name is taken", name)
		}
	}
}

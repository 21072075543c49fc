package nacosdump

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/security/pwhash"
)

var (
	userTable       = newTable("users", "username password enabled", "username password")
	roleTable       = newTable("roles", "username role", "username role")
	permissionTable = newTable("permissions", "role resource action", "role resource action")

	accountTables = map[string]*table{userTable.name: userTable, roleTable.name: roleTable, permissionTable.name: permissionTable}
)

// ErrNoAccounts says that a file has no users, whether or not it is SQL.
var ErrNoAccounts = errors.New("no rows of Nacos' table users")

var errNoPermissions = errors.New("it has roles, but no table permissions: dump the tables users, roles and permissions together, with their definitions")

// Accounts are the rows of the tables users, roles and permissions. They are not validated.
type Accounts struct {
	Users       []account.User
	Bindings    []account.RoleBinding
	Permissions []account.Permission
}

// ReadAccounts is Read for accounts. It skips nothing: a statement that is not executed may be the one
// that takes a right away, so it is an error.
func ReadAccounts(from io.Reader, limits Limits) (*Accounts, error) {
	rows := &accountRows{limits: limits, of: map[*table][][]string{}, userAt: map[string]int{}}
	_, err := parse(from, limits, accountTables, rows)
	if errors.Is(err, ErrNotDump) || err == nil && !rows.hasRows(userTable) {
		return nil, ErrNoAccounts
	} else if err != nil {
		return nil, err
	}
	var all Accounts
	for _, r := range rows.of[userTable] {
		all.Users = append(all.Users, account.User{Name: r[0], Hash: r[1]})
	}
	for _, r := range rows.of[roleTable] {
		all.Bindings = append(all.Bindings, account.RoleBinding{User: r[0], Role: r[1]})
	}
	needsPermissions := slices.ContainsFunc(all.Bindings, func(b account.RoleBinding) bool { return b.Role != account.RoleAdmin })
	if needsPermissions && !rows.hasRows(permissionTable) && !rows.permissionsDefined {
		return nil, errNoPermissions
	}
	for _, r := range rows.of[permissionTable] {
		all.Permissions = append(all.Permissions, account.Permission{Role: r[0], Resource: r[1], Action: r[2]})
	}
	return &all, nil
}

// accountRows is the sink of ReadAccounts.
type accountRows struct {
	limits       Limits
	count, bytes int
	// of has the values of each table's needed columns, and userAt the index of each user among them.
	of          map[*table][][]string
	userAt      map[string]int
	uncommitted bool
	// permissionsDefined tells an empty table from one that was left out of the dump.
	permissionsDefined bool
}

func (a *accountRows) add(t *table, r row, onDuplicate duplicates) error {
	if column := r.expressionIn(t.needs); column != "" {
		return syntaxError(r.line, "%s", notLiteral(t, column))
	}
	var values []string
	for _, column := range t.needs {
		text := r.text(column)
		if column != "password" && pwhash.Redact(text) != text { // it would be printed as a name
			return syntaxError(r.line, "%s.%s holds a password hash: name the columns in their order", t.name, column)
		}
		values, a.bytes = append(values, text), a.bytes+len(text)
	}
	if a.count++; a.count > a.limits.Rows || a.bytes > a.limits.Bytes {
		return fmt.Errorf("%w: at line %d its accounts have more than %d rows or %d MiB", ErrTooLarge, r.line, a.limits.Rows, a.limits.Bytes>>20)
	}
	if a.uncommitted = true; t == userTable {
		return a.addUser(r.line, values, onDuplicate)
	}
	a.of[t] = append(a.of[t], values)
	return nil
}

func (a *accountRows) addUser(line int, values []string, onDuplicate duplicates) error {
	users := a.of[userTable]
	switch at, found := a.userAt[values[0]]; {
	case !found:
		a.userAt[values[0]], a.of[userTable] = len(users), append(users, values)
	case onDuplicate == replace:
		users[at] = values
	case onDuplicate == refuse && !slices.Equal(users[at], values):
		return syntaxError(line, "an earlier row has the same user with another password: remove one of them")
	}
	return nil
}

func (a *accountRows) skip(s Skipped) error {
	cause, _, _ := strings.Cut(s.Reason, ": ")
	return syntaxError(s.Line, "%s, so the accounts are uncertain: %s", cause, loadAndDump)
}

func (a *accountRows) endInsert(updateLine int) error {
	if updateLine == 0 {
		return nil
	}
	return a.skip(Skipped{Line: updateLine, Reason: "ON DUPLICATE KEY UPDATE is not executed"})
}

func (a *accountRows) hasRows(t *table) bool { return len(a.of[t]) > 0 }

func (a *accountRows) create(t *table) {
	a.permissionsDefined = a.permissionsDefined || t == permissionTable
}

func (a *accountRows) drop(t *table, _ int) {
	if delete(a.of, t); t == userTable {
		clear(a.userAt)
	}
}

func (a *accountRows) commit() { a.uncommitted = false }

func (a *accountRows) rollback(line int) error {
	if !a.uncommitted {
		return nil
	}
	return a.skip(Skipped{Line: line, Reason: "ROLLBACK is not executed"})
}

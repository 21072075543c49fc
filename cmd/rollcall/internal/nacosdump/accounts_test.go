package nacosdump

import (
	"fmt"
	"strings"
	"testing"
)

func TestReadAccounts(t *testing.T) {
	const (
		ann    = "INSERT INTO users (username, password, enabled) VALUES ('ann', '$2a$10$one', TRUE);\n"
		rights = "insert into `roles` values ('ann','dev');\nINSERT INTO permissions VALUES ('dev',':*:*','rw');\n"

		noPermissions = "CREATE TABLE permissions (role text, resource text, action text);"
	)
	for _, tc := range []struct{ sql, want string }{
		{ann + rights, "&{[{ann $2a$10$one}] [{dev ann}] [{dev :*:* rw}]}"},
		{"CREATE TABLE users (enabled bit, password text, username text);\nINSERT INTO users VALUES (b'0','x','bob');", "&{[{bob x}] [] []}"},
		{strings.ReplaceAll(ann, " ", "\u00a0") + "\u3000INSERT roles VALUES ('ann','a\u00a0b');" + noPermissions, "&{[{ann $2a$10$one}] [{a\u00a0b ann}] []}"},
		{ann + "INSERT roles VALUES ('ann','ROLE_ADMIN');", "[{ROLE_ADMIN ann}] []}"},
		{ann + "INSERT roles VALUES ('ann','dev');", "no table permissions"},
		{"DELETE FROM users;" + ann + ann + "UPDATE config_info SET content = 1;", "&{[{ann $2a$10$one}] [] []}"},
		{ann + "REPLACE users VALUES ('ann','two',1); INSERT IGNORE users VALUES ('ann','three',1);", "&{[{ann two}] [] []}"},
		{ann + rights + "DROP TABLE users, roles; INSERT INTO users VALUES ('ann','two',1);", "&{[{ann two}] [] [{dev :*:* rw}]}"},
		{ann + rights + "DELETE FROM permissions WHERE role = 'dev';", "line 4: DELETE on permissions is not executed, so the accounts are uncertain"},
		{ann + "UPDATE users SET password = '$2a$10$two';", "line 2: UPDATE on users"},
		{"BEGIN;" + ann + "ROLLBACK;", "line 2: ROLLBACK"},
		{ann + "INSERT INTO roles VALUES ('ann','dev') ON DUPLICATE KEY UPDATE role = 'x';", "line 2: ON DUPLICATE"},
		{ann + "INSERT INTO users VALUES ('ann','$2a$10$two',1);", "line 2: an earlier row"},
		{"INSERT INTO users VALUES ('ann', @hash, 1);", "users.password is an expression"},
		{"INSERT INTO users VALUES ('$2a$10$one','ann',1);", "users.username holds a password hash"},
		{"USE nacos;\n" + ann + "USE shop;\n" + ann, "two databases"},
		{ann[:70], "cut off"},
		{rights, ErrNoAccounts.Error()},
		{"a: 1", ErrNoAccounts.Error()},
	} {
		accounts, err := ReadAccounts(strings.NewReader(tc.sql), DefaultLimits)
		if got := fmt.Sprint(accounts, err); !strings.Contains(got, tc.want) || err != nil && strings.Contains(got, "$2a$") {
			t.Errorf("%s\ngot %s, want %s", tc.sql, got, tc.want)
		}
	}
}

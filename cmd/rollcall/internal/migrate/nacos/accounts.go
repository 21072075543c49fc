package nacos

import (
	"context"
	"errors"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/security/pwhash"
)

// Users lists the accounts with their password hashes, if the server shows those. It needs an administrator;
// r-nacos refuses it.
func (c *Client) Users(ctx context.Context) (users []account.User, err error) {
	rows, err := accountRows[struct{ Username, Password string }](ctx, c, "user")
	for _, r := range rows {
		users = append(users, account.User{Name: r.Username, Hash: r.Password})
	}
	if refusal, ok := errors.AsType[*Error](err); ok { // it quotes the response
		refusal.Message = pwhash.Redact(refusal.Message)
	}
	return users, err
}

// Rights lists the users' roles and the roles' permissions. It needs an administrator.
func (c *Client) Rights(ctx context.Context) (bindings []account.RoleBinding, permissions []account.Permission, err error) {
	rows, err := accountRows[struct{ Role, Username string }](ctx, c, "role")
	if err != nil {
		return nil, nil, err
	}
	for _, r := range rows {
		bindings = append(bindings, account.RoleBinding{Role: r.Role, User: r.Username})
	}
	permissions, err = accountRows[account.Permission](ctx, c, "permission")
	return bindings, permissions, err
}

func accountRows[T any](ctx context.Context, c *Client, kind string) ([]T, error) {
	return getAll[T](ctx, c, c.route("/auth/"+kind+"s", "/auth/"+kind+"/list"), api.Query("search", "accurate"))
}

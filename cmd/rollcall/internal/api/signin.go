package api

import (
	"context"
	"errors"

	"github.com/rollcall-io/rollcall/internal/apiv1"
)

// SignIn reads how people can sign in. For a node that has only local accounts and lacks the route, IsNotFound is true.
func (c *Client) SignIn(ctx context.Context) (signIn apiv1.SignIn, err error) {
	err = c.Get(ctx, Path("sign-in"), nil, &signIn)
	return signIn, err
}

// FindInDirectory has a node look up a user such as LDAP_ann, and needs an administrator. IsNotFound is true if the
// directory lacks the name. After any other error it is unknown whether the person can log in.
func (c *Client) FindInDirectory(ctx context.Context, user string) error {
	var e apiv1.RoleExplanation
	err := c.Get(ctx, Path("sign-in", "roles"), Query("user", user), &e)
	if err == nil && (e.Source != apiv1.SourceLDAP || e.LastLogin) {
		return errors.New("the node did not ask the directory")
	}
	return err
}

package api

import (
	"context"

	"github.com/rollcall-io/rollcall/internal/apiv1"
)

// SignIn reads how people can sign in. For a node that has only local accounts and lacks the route, IsNotFound is true.
func (c *Client) SignIn(ctx context.Context) (signIn apiv1.SignIn, err error) {
	err = c.Get(ctx, Path("sign-in"), nil, &signIn)
	return signIn, err
}

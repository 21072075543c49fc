package api

import (
	"context"
	"errors"
	"net/http"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// SignIn reads how people can sign in.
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

// Issuer is the URL of the provider of OpenID Connect. It is empty if the members have none, or different ones. It
// needs an administrator, and blocks while each member tries its sources.
func (c *Client) Issuer(ctx context.Context) (issuer string, err error) {
	var members []apiv1.SignInChecks
	err = c.Do(ctx, Request{Path: Path("sign-in", "checks"), Hold: 10 * time.Second}, &members)
	for _, member := range members {
		for _, check := range member.Checks {
			if check.Source != apiv1.SourceOIDC {
				continue
			}
			if issuer != "" && issuer != check.URL {
				return "", nil
			}
			issuer = check.URL
		}
	}
	return issuer, err
}

// KeepsRole reports whether err is the response to a binding that was removed, while a group still gives its role.
func KeepsRole(err error) bool {
	const wordsOf140 = "keeps that role through a group" // that release sends no cause
	return HasCause(err, apiv1.CauseRoleKept) || Status(err) == http.StatusBadRequest && strings.Contains(err.Error(), wordsOf140)
}

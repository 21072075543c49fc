package server

import (
	"context"
	"errors"

	"github.com/rollcall-io/rollcall/internal/observe/mistakes"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/security/auth"
)

// mistakeAccounts is mistakes.Accounts.
type mistakeAccounts struct{ authority *auth.Authority }

func (mistakeAccounts) Cause(err error) string {
	switch {
	case !auth.Refused(err):
		return ""
	case errors.Is(err, auth.ErrDenied):
		return apiv1.CauseForbidden
	case errors.Is(err, auth.ErrTokenExpired):
		return apiv1.CauseExpired
	case errors.Is(err, auth.ErrSignatureExpired):
		return apiv1.CauseClock
	}
	return apiv1.CauseBadCredentials
}

func (a mistakeAccounts) Claimed(shown mistakes.Shown) string {
	credentials := auth.Credentials{Token: shown.Token, User: shown.User}
	credentials.Signature.AccessKey = shown.AccessKey
	return a.authority.Claimed(credentials)
}

func (a mistakeAccounts) Permits(token string, s mistakes.Subject) error {
	ctx, cancel := context.WithCancel(context.Background())
	cancel() // so that an unknown signing key is not waited for
	id, err := a.authority.Authenticate(ctx, auth.Credentials{Token: token})
	if err != nil {
		return err
	}
	resource := auth.Resource{Namespace: s.Namespace, Group: s.Group, Service: s.Name, Kind: auth.KindNaming}
	if s.IsConfig() {
		resource.Kind = auth.KindConfig
	}
	if s.Writes() {
		return a.authority.Authorize(id, auth.Write, resource)
	}
	return a.authority.Authorize(id, auth.Read, resource)
}

package accounts

import (
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/httpapi/native/view"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/protocol/tag"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// maxTTL bounds the life of an API token.
const maxTTL = 3650 * 24 * time.Hour

func (a *API) tokens(_ *rest.Call, paging *rest.Paging) (apiv1.Page[apiv1.APIToken], error) {
	accounts := a.Accounts()
	names := rest.Map(accounts.Tokens, func(t *account.APIToken) string { return t.Name })
	return rest.Paginate(*paging, slices.Values(names), rest.ByName, func(name string) apiv1.APIToken {
		t := view.APIToken(accounts.Token(name))
		t.Tag = tag.Token(accounts.Token(name))
		t.Expired = !a.Now().Before(t.ExpiresAt)
		_, t.OldKey = accounts.Keys.Kept(name)
		return t
	})
}

func (a *API) createToken(c *rest.Call, in *struct{ Body apiv1.APITokenRequest }) (out apiv1.NewAPIToken, err error) {
	spec, ttl, now := in.Body, time.Duration(in.Body.TTL), a.Now()
	if ttl < time.Second || ttl > maxTTL {
		return out, registry.Invalid("ttl", ttl.String(), "must be from one second to 3650 days")
	}
	if a.Accounts().Key == "" {
		return out, rest.Errorf(apiv1.CodeConflict, "accounts are not set up: start a node with --auth first")
	}
	t := account.APIToken{Name: spec.Name, Signs: spec.Kind == apiv1.KindAccessKey, Action: spec.Action,
		Namespaces: slices.Compact(slices.Sorted(slices.Values(spec.Namespaces))),
		Created:    now.UnixMilli(), Expires: now.Add(ttl).UnixMilli()}
	if t.ConfigAction = spec.ConfigAction; t.ConfigAction != "" && t.Action == apiv1.NoAction {
		t.Action = ""
	}
	secret := a.Auth.Mint(&t)
	if err := t.Validate(); err != nil {
		return out, err
	}
	result, err := c.Commit(command.TokenCreate{Token: t})
	if accounts := a.Accounts(); err == nil && t.Signs { // the signing key may have been replaced since Mint
		secret = accounts.Keys.SecretOf(accounts.Key, t.Name, t.Verifier)
	}
	return apiv1.NewAPIToken{APIToken: view.APIToken(&t), Secret: secret, Result: result}, err
}

type tokenRef struct {
	rest.Conditional
	Name string `query:"name" required:"true" maxLength:"64" example:"prometheus"`
}

// revokeToken fails for an unknown name: a typing mistake must not look like a revocation.
func revokeToken(c *rest.Call, in *tokenRef) (apiv1.Result, error) {
	result, err := in.Commit(c, command.TokenRevoke{Name: in.Name})
	if err == nil && !result.Changed {
		err = rest.Errorf(apiv1.CodeNotFound, "no API token has this name: give the name, not the secret")
	}
	return result, err
}

// logout changes nothing for a caller who sends a password. It refuses the holder of an API token,
// who would otherwise take a valid credential for revoked.
func logout(c *rest.Call, _ *struct{}) (apiv1.Result, error) {
	caller := c.Request.Caller
	if name := caller.APIToken(); name != "" {
		return apiv1.Result{}, rest.Errorf(apiv1.CodeConflict,
			"an API token cannot log out: an administrator ends its logins with rollcall tokens revoke %s", name)
	}
	login, ok := caller.Login()
	if !ok {
		return apiv1.Result{}, nil
	}
	return c.Commit(command.Logout{User: caller.Name, Login: login})
}

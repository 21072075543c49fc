package accounts

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"

	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/security/signin"
	"github.com/rollcall-io/rollcall/internal/security/signin/outside"
)

func (a *API) signInEndpoints() []rest.Endpoint {
	callback := rest.Get(signin.CallbackPath, "oidcCallback", "Send a browser from the provider on to the console or command that began the sign-in", request.Login)
	callback.Redirects, callback.OtherParams = true, true // providers add iss, session_state, scope and more
	return []rest.Endpoint{
		rest.JSON(rest.Get("/sign-in", "getSignIn", "List the ways to sign in", request.Probe), a.sources),
		rest.JSON(rest.Get("/sign-in/roles", "explainRoles", "Show which roles a person would get, and why", request.AdminReads), a.explain),
		rest.JSON(rest.Post("/oidc/start", "oidcStart", "Begin a sign-in through OpenID Connect", request.Login), a.startOIDC),
		rest.Stream(callback, a.callback),
		rest.JSON(rest.Post("/oidc/finish", "oidcFinish", "Exchange the provider's code for a token", request.Login), a.finishOIDC),
	}
}

func (a *API) sources(*rest.Call, *struct{}) (apiv1.SignIn, error) {
	sources := a.SignIn.Sources()
	sources.MinPasswordLength = a.Auth.MinPassword()
	return sources, nil
}

type explained struct {
	User   string   `query:"user" required:"true" maxLength:"128" example:"alice"`
	Groups []string `query:"group,explode" maxItems:"256" doc:"The groups that the OpenID Connect provider would name."`
}

func (a *API) explain(c *rest.Call, in *explained) (apiv1.RoleExplanation, error) {
	return a.SignIn.Explain(c, in.User, in.Groups)
}

func (a *API) startOIDC(c *rest.Call, in *struct{ Body apiv1.OIDCStart }) (apiv1.OIDCFlow, error) {
	return a.SignIn.Start(c, in.Body.Port)
}

type providerResponse struct {
	State       string `query:"state" maxLength:"256"`
	Code        string `query:"code" maxLength:"8192"`
	Error       string `query:"error"`
	Description string `query:"error_description"`
}

// consolePage is relative to the callback, so it also works below a proxy's prefix.
const consolePage = "../../../ui/#/oidc?"

// callback redirects only to the console, or to the loopback port that the signed state names. The code is of no use
// there without the secret of whoever began the sign-in.
func (a *API) callback(c *rest.Call, in *providerResponse) error {
	port, known := a.SignIn.PortOf(in.State)
	if !known {
		return rest.Errorf(apiv1.CodeInvalid, "this sign-in was not begun at this cluster: open the console and sign in there")
	}
	result := url.Values{"state": {in.State}, "code": {in.Code}}
	if in.Error != "" || in.Code == "" {
		reason := strings.TrimSuffix(fmt.Sprintf("%.60s: %.200s", cmp.Or(in.Error, "no code"), in.Description), ": ")
		result = url.Values{"state": {in.State}, "error": {"the provider refused the sign-in: " + reason}}
	}
	target := consolePage
	if port != 0 {
		target = fmt.Sprintf("http://127.0.0.1:%d/?", port)
	}
	header := c.Request.Gin.Writer.Header()
	header.Set("Location", target+result.Encode())
	header.Set("Cache-Control", "no-store")
	header.Set("Referrer-Policy", "no-referrer")
	return c.Request.Write(http.StatusSeeOther, []string{"text/plain"}, nil)
}

func (a *API) finishOIDC(c *rest.Call, in *struct{ Body apiv1.OIDCFinish }) (apiv1.Token, error) {
	user, err := a.SignIn.Finish(c, in.Body)
	if err == nil || errors.As(err, new(*outside.Refusal)) {
		c.AuditLogin(user, err)
	}
	if err != nil {
		return apiv1.Token{}, err
	}
	id, err := a.Auth.SignedIn(user)
	if err != nil {
		return apiv1.Token{}, err
	}
	return a.issue(c, id)
}

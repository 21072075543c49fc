package signin

import (
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/signintest"
	"github.com/rollcall-io/rollcall/server"
)

type claims = signintest.Claims

const callback = "https://rollcall.example.com/tools/api/v1/oidc/callback?"

// visit does what the console and the browser do before the last step, each at another node where there are several.
func (c *company) visit() apiv1.OIDCFinish {
	c.t.Helper()
	flow := decode[apiv1.OIDCFlow](c.expect(c.call(0, "", "POST /oidc/start", struct{}{}), 200, "S256"))
	back := c.send(must(http.NewRequest("GET", flow.URL, nil))).Header.Get("Location")
	query, found := strings.CutPrefix(back, callback)
	if !found || strings.Contains(flow.URL, flow.Flow) {
		c.t.Fatalf("sent to %s, and back to %s", flow.URL, back)
	}
	result := c.consoleGets(query)
	return apiv1.OIDCFinish{Flow: flow.Flow, Code: result.Get("code"), State: result.Get("state")}
}

// consoleGets fails unless the callback leads to the console under the prefix.
func (c *company) consoleGets(query string) url.Values {
	c.t.Helper()
	next := c.expect(c.call(1%len(c.Members()), "", "GET /oidc/callback?"+query, nil), 303, "").Header.Get("Location")
	page := must(must(url.Parse(callback)).Parse(next)).String()
	result, found := strings.CutPrefix(page, "https://rollcall.example.com/tools/ui/#/oidc?")
	if !found {
		c.t.Fatalf("the callback leads to %s", page)
	}
	return must(url.ParseQuery(result))
}

func (c *company) finish(f apiv1.OIDCFinish) cluster.Answer {
	c.t.Helper()
	return c.call(len(c.Members())-1, "", "POST /oidc/finish", f)
}

func TestOIDC_IdentityIsIssuerAndSubject(t *testing.T) {
	provider := signintest.StartProvider(t)
	c := start(t, 3, func(o *server.Options) { o.OIDC = provider.Settings() })
	signIn := func(token, info claims) cluster.Answer {
		provider.Next(token, info)
		return c.finish(c.visit())
	}
	ann := c.token(signIn(claims{"sub": "1", "preferred_username": "ann", "groups": []string{"developers"}}, nil), "OIDC_ann")
	if !c.mayEdit(1, ann, "staging") || c.mayEdit(1, ann, "prod") {
		t.Fatal("a developer must edit staging, and only that")
	}
	c.expect(c.call(0, c.admin, "GET /audit?action=auth.login", nil), 200, `"user":"OIDC_ann"`)
	c.expect(c.call(0, c.admin, "PUT /role?role=ROLE_ADMIN&user=OIDC_ann", nil), 200, "")

	provider.RotateKey(true)
	c.token(signIn(claims{"sub": "1"}, claims{"preferred_username": "married", "groups": "developers"}), "OIDC_ann")
	namesake := decode[apiv1.Token](c.expect(signIn(claims{"sub": "2", "preferred_username": "Ann", "groups": "developers"}, nil), 200, ""))
	if !strings.HasPrefix(namesake.User, "OIDC_Ann_") || namesake.Admin {
		t.Errorf("another subject with her name is %+v", namesake.Identity)
	}

	stored := c.users()
	c.expect(signIn(claims{"sub": "3", "email": "bob@example.com", "groups": []string{"Developers"}}, nil), 403, `subject \"3\", groups [\"Developers\"]`)
	if !slices.Equal(c.users(), stored) {
		t.Errorf("somebody without a role is stored: %v", c.users())
	}
	c.expect(c.call(0, c.admin, "PUT /role?role=dev&user=admin&subject=3", nil), 400, "must be like")
	c.expect(c.call(0, c.admin, "PUT /role?role=dev&user=OIDC_ann&subject=3", nil), 409, "")
	c.expect(c.call(0, c.admin, "PUT /role?role=dev&user=OIDC_bob&subject=1", nil), 400, "is the user OIDC_ann")
	c.expect(c.call(0, c.admin, "PUT /role?role=dev&user=OIDC_bob&subject=3", nil), 200, "")
	c.token(signIn(claims{"sub": "3"}, nil), "OIDC_bob")
	c.expect(c.login(0, "OIDC_bob", "anything"), 401, "")
}

func TestOIDC_RefusesWhatIsNotThisSignIn(t *testing.T) {
	provider := signintest.StartProvider(t)
	c := start(t, 1, func(o *server.Options) { o.OIDC = provider.Settings() })
	for cause, token := range map[string]claims{
		"different provider": {"iss": "https://other.example.com"},
		"expected audience":  {"aud": "other"},
		"another client":     {"aud": []string{"rollcall", "other"}, "azp": "other"},
		"nonce of another":   {"nonce": "other"},
		"expired":            {"exp": time.Now().Add(-time.Minute).Unix()},
	} {
		token["sub"], token["groups"] = "1", "developers"
		provider.Next(token, nil)
		c.expect(c.finish(c.visit()), 403, cause)
	}
	provider.Next(claims{"sub": "1"}, claims{"sub": "2", "groups": "developers"})
	c.expect(c.finish(c.visit()), 403, "another person")
	provider.Next(claims{"sub": "1", "_claim_names": claims{"groups": "a"}, "_claim_sources": claims{"a": claims{}}}, nil)
	c.expect(c.finish(c.visit()), 403, "too many")

	provider.Next(claims{"sub": "1", "groups": "developers"}, nil)
	provider.RotateKey(false)
	c.expect(c.finish(c.visit()), 403, "signature")
	provider.RotateKey(true)
	mine, stolen := c.visit(), c.visit()
	c.expect(c.finish(apiv1.OIDCFinish{Flow: mine.Flow, Code: stolen.Code, State: stolen.State}), 403, "begun elsewhere")
	c.expect(c.finish(apiv1.OIDCFinish{Flow: mine.Flow, Code: stolen.Code, State: mine.State}), 403, "refuses the code")
	if !slices.Equal(c.users(), []string{"admin"}) {
		t.Fatalf("stored: %v", c.users())
	}
	c.token(c.finish(mine), "OIDC_1")
	c.expect(c.finish(mine), 403, "refuses the code")

	c.expect(c.call(0, "", "GET /oidc/callback?code=a&state="+strings.Replace(mine.State, ".0.", ".8080.", 1), nil), 400, "not begun at this cluster")
	if got := c.consoleGets("error=access_denied&state=" + mine.State); !strings.Contains(got.Get("error"), "access_denied") {
		t.Errorf("the provider's refusal arrives as %v", got)
	}
	provider.RotateKey(true)
	provider.FailKeys()
	c.expect(c.finish(c.visit()), 503, "unavailable")
	late := c.visit()
	provider.Close()
	c.expect(c.finish(late), 503, "unavailable")
}

func TestOIDC_ASignInLastsAsLongAsItsSigningKey(t *testing.T) {
	provider := signintest.StartProvider(t)
	c := start(t, 1, func(o *server.Options) { o.OIDC = provider.Settings() })
	rotate := func(now bool) {
		key := decode[apiv1.SigningKey](c.call(0, c.admin, "GET /signing-key", nil))
		c.expect(c.call(0, c.admin, "POST /signing-key/rotate", apiv1.KeyRotation{Replaces: key.Fingerprint, Now: now}), 200, "")
	}
	provider.Next(claims{"sub": "1", "groups": "developers"}, nil)
	first, second := c.visit(), c.visit()
	rotate(false)
	c.token(c.finish(first), "OIDC_1")
	rotate(true)
	c.expect(c.finish(second), 403, "")
}

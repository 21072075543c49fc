package signintest

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"encoding/json"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/url"
	"sync"
	"testing"
	"time"

	"github.com/go-jose/go-jose/v4"
	"github.com/go-jose/go-jose/v4/jwt"
	"golang.org/x/oauth2"

	"github.com/rollcall-io/rollcall/internal/security/signin/openid"
	"github.com/rollcall-io/rollcall/internal/security/signin/outside"
)

// Claims are the content of an ID token or of UserInfo.
type Claims = map[string]any

// Provider stands in for an OpenID Connect provider, and signs whatever a test tells it to. Its page asks nothing, and
// sends the browser straight back.
type Provider struct {
	*httptest.Server
	t testing.TB

	mu          sync.Mutex
	key, signer jose.JSONWebKey
	next, info  Claims
	keysDown    bool
	infoStatus  int
	badCode     string
	codes       map[string]grant
}

type grant struct {
	challenge string
	claims    Claims
}

const clientID, clientSecret = "rollcall", "client-secret"

// StartProvider runs a provider until the test ends.
func StartProvider(t testing.TB) *Provider {
	p := &Provider{t: t, codes: map[string]grant{}, infoStatus: http.StatusOK, badCode: "invalid_grant"}
	p.RotateKey(true)
	p.Server = httptest.NewServer(http.HandlerFunc(p.serve))
	t.Cleanup(p.Close)
	return p
}

// Settings map the group developers to dev.
func (p *Provider) Settings() openid.Settings {
	s := openid.DefaultSettings()
	s.Issuer, s.ClientID, s.ClientSecretFile, s.Roles = p.URL, clientID, secretFile(p.t, clientSecret), outside.Mapping{"developers": {"dev"}}
	return s
}

// Next sets who signs in. The token's claims replace the correct iss, aud, exp and nonce; info may be nil.
func (p *Provider) Next(token, info Claims) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.next, p.info = token, Claims{"sub": token["sub"]}
	maps.Copy(p.info, info)
}

// RotateKey signs with a new key from now on.
func (p *Provider) RotateKey(publish bool) {
	key, _ := ecdsa.GenerateKey(elliptic.P256(), rand.Reader) // never fails
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.signer = (jose.JSONWebKey{Key: key, KeyID: rand.Text(), Algorithm: string(jose.ES256)}); publish {
		p.key = p.signer.Public()
	}
}

// FailKeys makes requests for the keys fail from now on.
func (p *Provider) FailKeys() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.keysDown = true
}

// SetUserInfoStatus sets the HTTP status of the UserInfo endpoint.
func (p *Provider) SetUserInfoStatus(status int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.infoStatus = status
}

// RefuseCodesWith sets the error for an unknown code.
func (p *Provider) RefuseCodesWith(code string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.badCode = code
}

func (p *Provider) serve(w http.ResponseWriter, r *http.Request) {
	p.mu.Lock()
	defer p.mu.Unlock()
	status, body := http.StatusOK, any(nil)
	switch r.URL.Path {
	case "/.well-known/openid-configuration":
		body = Claims{"issuer": p.URL, "authorization_endpoint": p.URL + "/auth", "token_endpoint": p.URL + "/token",
			"jwks_uri": p.URL + "/keys", "userinfo_endpoint": p.URL + "/me", "id_token_signing_alg_values_supported": []string{"ES256"}}
	case "/keys":
		body = jose.JSONWebKeySet{Keys: []jose.JSONWebKey{p.key}}
		if p.keysDown {
			status = http.StatusBadGateway
		}
	case "/me":
		status, body = p.infoStatus, p.info
	case "/token":
		status, body = p.token(r)
	case "/auth":
		code := rand.Text()
		claims := Claims{"iss": p.URL, "aud": clientID, "exp": time.Now().Add(time.Hour).Unix(), "nonce": r.FormValue("nonce")}
		maps.Copy(claims, p.next)
		p.codes[code] = grant{r.FormValue("code_challenge"), claims}
		status = http.StatusSeeOther
		w.Header().Set("Location", r.FormValue("redirect_uri")+"?"+url.Values{"code": {code}, "state": {r.FormValue("state")}, "iss": {p.URL}, "session_state": {"a"}}.Encode())
	default:
		status = http.StatusNotFound
	}
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(body) // the client notices
}

func (p *Provider) token(r *http.Request) (status int, body Claims) {
	if id, secret, _ := r.BasicAuth(); id != clientID || secret != clientSecret {
		return http.StatusUnauthorized, Claims{"error": "invalid_client"}
	}
	g, found := p.codes[r.FormValue("code")]
	delete(p.codes, r.FormValue("code"))
	if !found || g.challenge != oauth2.S256ChallengeFromVerifier(r.FormValue("code_verifier")) {
		return http.StatusBadRequest, Claims{"error": p.badCode}
	}
	signer, err := jose.NewSigner(jose.SigningKey{Algorithm: jose.ES256, Key: p.signer}, nil)
	var token string
	if err == nil {
		token, err = jwt.Signed(signer).Claims(g.claims).Serialize()
	}
	if err != nil {
		p.t.Error(err)
	}
	return http.StatusOK, Claims{"access_token": "opaque", "token_type": "Bearer", "id_token": token}
}

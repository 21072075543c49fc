package auth

import (
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/security/keyring"
)

const (
	// secretPrefix starts a bearer secret, `rct_NAME_RANDOM`, so that secret scanners can find it.
	secretPrefix = "rct_"
	// machinePrefix starts the Name of an API token's Identity.
	machinePrefix = "token:"

	// ReplayWindow is how far the time in a signature may be from this node's clock, either way.
	ReplayWindow = 5 * time.Minute
)

// Mint sets the verifier of a new API token and returns its secret, which is stored nowhere.
// The accounts must be set up: an access key's secret derives from their key.
func (a *Authority) Mint(t *account.APIToken) (secret string) {
	if t.Signs {
		t.Verifier = NewKey()
		return keyring.Derive(a.accounts().Key, t.Verifier)
	}
	secret = secretPrefix + t.Name + "_" + rand.Text()
	t.Verifier = verifierOf(secret)
	return secret
}

// verifierOf needs no slow hash: a secret has 128 random bits.
func verifierOf(secret string) string {
	sum := sha256.Sum256([]byte(secret))
	return hex.EncodeToString(sum[:])
}

func secretKey(accounts *account.Accounts, t *account.APIToken) string {
	return accounts.Keys.SecretOf(accounts.Key, t.Name, t.Verifier)
}

// nameInSecret returns the name in a bearer secret, "" for any other text.
func nameInSecret(secret string) string {
	rest, found := strings.CutPrefix(secret, secretPrefix)
	if !found || len(secret) > maxToken {
		return ""
	}
	return rest[:max(0, strings.LastIndexByte(rest, '_'))]
}

func machine(t *account.APIToken) Identity {
	return Identity{Name: machinePrefix + t.Name, token: t.Name, verifier: t.Verifier}
}

func (a *Authority) bySecret(secret string) (Identity, error) {
	t := a.accounts().Token(nameInSecret(secret))
	if t == nil || t.Signs || !hmac.Equal([]byte(t.Verifier), []byte(verifierOf(secret))) {
		return Identity{}, ErrTokenInvalid
	}
	return a.confirmed(machine(t))
}

// bySignature checks the signature of a Nacos client.
func (a *Authority) bySignature(s account.Signature) (Identity, error) {
	accounts := a.accounts()
	t := accounts.Token(s.AccessKey)
	if t == nil || !t.Signs || len(s.Data) > maxToken {
		return Identity{}, ErrSignatureInvalid
	}
	what := readSigned(s.Data)
	ms, err := strconv.ParseInt(what.stamp, 10, 64)
	key := []byte(secretKey(accounts, t))
	if err != nil || !what.matches(key, s.MAC) {
		return Identity{}, ErrSignatureInvalid
	}
	if a.wall().Sub(time.UnixMilli(ms)).Abs() > ReplayWindow {
		return Identity{}, ErrSignatureExpired
	}
	id := machine(t)
	id.scope = what.scopeProvenBy(key, s.MAC)
	return a.confirmed(id)
}

// scope is what a signature names. The zero value stands for no signature and limits nothing.
type scope struct {
	signed         bool
	kind           Kind
	namespace      string // of a configuration
	timeOnly       bool   // the client of a configuration signed no namespace
	group, service string // each "" when the client did not sign it
}

func scopeOf(name string) scope {
	if group, service, grouped := strings.Cut(name, "@@"); grouped {
		return scope{signed: true, group: group, service: service}
	}
	return scope{signed: true, service: name}
}

// covers reports whether a signature, if there is one, names a resource of a known kind.
func (s scope) covers(r Resource, action Action) bool {
	return !s.signed || s.kind == r.Kind.rules().signedAs && r.Kind.rules().signed(s, r, action)
}

// coversService keeps a captured signature from being used for another service. Clients sign no service
// when they list services, so such a signature only reads.
func (s scope) coversService(r Resource, action Action) bool {
	if s.service == "" {
		return action == Read
	}
	return s.service == r.Service && (s.group == "" || s.group == r.Group)
}

// tokenAllows grants a known kind only to a token that was made for it: configurations hold secrets.
// The Resource of by is the token's namespace that decides.
func tokenAllows(t *account.APIToken, r Resource, action Action, need extent) (by account.Permission, allowed bool) {
	i := slices.IndexFunc(t.Namespaces, func(id string) bool {
		return id == account.AllNamespaces || need.namespace(plainNamespace(id), plainNamespace(r.Namespace))
	})
	if i < 0 || strings.IndexByte(r.Kind.rules().tokenActions(t), byte(action)) < 0 {
		return by, false
	}
	return account.Permission{Resource: t.Namespaces[i]}, true
}

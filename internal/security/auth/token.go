package auth

import (
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"encoding/hex"
	"encoding/json"
	"strings"

	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/security/keyring"
)

// header is that of every token. A token with another one was not made here, so that no
// caller chooses how it is checked.
var header = encode([]byte(`{"alg":"HS256"}`))

// maxToken bounds a token that is looked at, in bytes.
const maxToken = 4 << 10

// claims are what a token says: the user, when it ends in seconds since 1970, and which
// password it was given for, so that it ends with that one.
type claims struct {
	Subject string `json:"sub"`
	Expires int64  `json:"exp"`
	Version string `json:"ver"`
	// Nonce makes two logins of one second differ, so that a log-out ends only one.
	Nonce string `json:"jti"`
	// APIToken names the API token that logged in; it is empty for a user.
	APIToken string `json:"api,omitempty"`
	// Key lets a node notice that it has yet to learn the key that has signed.
	Key keyring.Print `json:"kid,omitempty,string"`
}

// NewKey is a random key for signing tokens.
func NewKey() string {
	var b [32]byte
	_, _ = rand.Read(b[:]) // never fails
	return hex.EncodeToString(b[:])
}

// Token is a JSON web token, signed with the cluster's key, that proves the user to every
// node until it expires or is revoked. Without a key it is "".
func (a *Authority) Token(u account.User) string {
	return a.tokenOf(Identity{Name: u.Name, verifier: u.Hash})
}

func (a *Authority) tokenOf(id Identity) string {
	accounts := a.accounts()
	if accounts.Key == "" {
		return ""
	}
	c := claims{id.Name, a.wall().Add(a.ttl).Unix(), version(id.verifier), rand.Text()[:16], id.token, keyID(accounts)}
	if id.outside {
		a.renewals.note(id.Name, c.Expires, a.wall)
	}
	text, _ := json.Marshal(c) // never fails: texts and a number
	signed := header + "." + encode(text)
	return signed + "." + encode(sign(accounts.Key, signed))
}

// Verify is the caller whom a login token proves; the error is ErrTokenInvalid or ErrTokenExpired.
func (a *Authority) Verify(token string) (Identity, error) {
	accounts := a.accounts()
	c, ok := a.open(accounts, token)
	if !ok {
		return Identity{}, ErrTokenInvalid
	}
	if a.wall().Unix() >= c.Expires {
		return Identity{}, ErrTokenExpired
	}
	var id Identity
	if c.APIToken == "" {
		id = userIdentity(accounts, c.Subject)
		id.login = account.Login{Expires: c.Expires, ID: c.id}
	} else if t := accounts.Token(c.APIToken); t != nil {
		id = machine(t)
	}
	if id.Name == "" || !c.issuedFor(id.verifier) {
		return Identity{}, ErrTokenInvalid
	}
	id.key = c.key
	id, err := a.confirmed(id)
	if id.outside {
		a.renewals.note(id.Name, c.Expires, a.wall)
	}
	return id, err
}

// openToken returns the claims of a token that key signed. Its id comes from the signature, so
// tokens of earlier versions, which have no nonce, can be revoked too.
func openToken(key, token string) (c claims, id uint64, ok bool) {
	at := strings.LastIndexByte(token, '.')
	if at < 0 || len(token) > maxToken || key == "" {
		return c, 0, false
	}
	// Compared as text: decoding would take several texts for one signature.
	mac := sign(key, token[:at])
	if !hmac.Equal([]byte(token[at+1:]), []byte(encode(mac))) {
		return c, 0, false
	}
	first, body, _ := strings.Cut(token[:at], ".")
	text, err := base64.RawURLEncoding.DecodeString(body)
	ok = first == header && err == nil && json.Unmarshal(text, &c) == nil
	return c, binary.BigEndian.Uint64(mac), ok
}

// version names a password hash or the verifier of an API token without showing it.
func version(verifier string) string {
	sum := sha256.Sum256([]byte(verifier))
	return hex.EncodeToString(sum[:8])
}

func sign(key, text string) []byte {
	h := hmac.New(sha256.New, []byte(key))
	h.Write([]byte(text))
	return h.Sum(nil)
}

func encode(b []byte) string { return base64.RawURLEncoding.EncodeToString(b) }

package openid

import (
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"strconv"
	"strings"
	"time"
)

// flowTTL is how long a person has at the provider.
const flowTTL = 10 * time.Minute

// flow is one sign-in. No node stores it: the client keeps the secret, and state, nonce and PKCE verifier derive from
// that and the cluster's key. Any node can therefore finish it, and only for the client that began it.
type flow struct {
	key, secret string
}

func newFlow(key string) flow { return flow{key, rand.Text()} }

func (f flow) nonce() string    { return derive(f.key, "nonce", f.secret) }
func (f flow) verifier() string { return derive(f.key, "verifier", f.secret) }
func (f flow) id() string       { return derive(f.key, "id", f.secret)[:22] }

// state is `EXPIRY.PORT.ID.SIGNATURE`. It passes through the browser, so it holds no secret.
func (f flow) state(port int, now time.Time) string {
	text := fmt.Sprintf("%d.%d.%s", now.Add(flowTTL).Unix(), port, f.id())
	return text + "." + derive(f.key, "state", text)
}

// state is the content of a state that the cluster has signed.
type state struct {
	port    int
	id      string
	expired bool
}

func openState(key, text string, now time.Time) (s state, ok bool) {
	parts := strings.Split(text, ".")
	if len(parts) != 4 || key == "" || !hmac.Equal([]byte(parts[3]), []byte(derive(key, "state", strings.Join(parts[:3], ".")))) {
		return s, false
	}
	expiry, _ := strconv.ParseInt(parts[0], 10, 64) // signed, so both are numbers
	s.port, _ = strconv.Atoi(parts[1])
	s.id, s.expired = parts[2], now.Unix() >= expiry
	return s, true
}

// derive signs texts that begin differently from every login token, which has the same key.
func derive(key, purpose, text string) string {
	mac := hmac.New(sha256.New, []byte(key))
	mac.Write([]byte("oidc " + purpose + " " + text))
	return base64.RawURLEncoding.EncodeToString(mac.Sum(nil))
}

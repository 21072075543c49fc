package auth

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/security/keyring"
)

// keyWait bounds the wait for a key that this node does not know yet. SDKs give up on a call after 3 s.
const keyWait = 2 * time.Second

var errKeyUnknown = registry.ErrNotReady.Because("the token names a signing key that this node does not know, and it cannot catch up with a leader: try another node")

// open returns the content of a login token that an accepted key has signed.
func (a *Authority) open(accounts *account.Accounts, token string) (*openedToken, bool) {
	if t, ok := a.opened.open(accounts.Key, token); ok {
		return t, true
	}
	for key := range accounts.Keys.AcceptedAt(a.wall().UnixMilli()) {
		if t, ok := a.opened.open(key, token); ok {
			return t, true
		}
	}
	return nil, false
}

// keyHolds reports whether what a key's tokens have opened may go on. That outlasts the key's grace as it
// outlasts a token's expiry, since clients renew their tokens without subscribing again.
func keyHolds(accounts *account.Accounts, key string) bool {
	if key == accounts.Key {
		return true
	}
	old, found := accounts.Keys.Find(keyring.PrintOf(key))
	return found && !old.Ended
}

// keyID names the present key in a token. A cluster's first key has no name, so its tokens are those of earlier releases.
func keyID(accounts *account.Accounts) keyring.Print {
	if len(accounts.Keys.Replaced) == 0 {
		return 0
	}
	return keyring.PrintOf(accounts.Key)
}

// claimedKey is the key that a token names, 0 for none. Nothing of the token has been verified.
func claimedKey(token string) keyring.Print {
	rest, found := strings.CutPrefix(token, header+".")
	if !found || len(token) > maxToken {
		return 0
	}
	body, _, _ := strings.Cut(rest, ".")
	var c claims
	text, err := base64.RawURLEncoding.DecodeString(body)
	if err != nil || json.Unmarshal(text, &c) != nil {
		return 0
	}
	return c.Key
}

// awaitKey catches up if a token that was found invalid names a key that this node has never had: another node may be ahead
// by a rotation. The error says that this node cannot tell now.
func (a *Authority) awaitKey(ctx context.Context, token string) error {
	accounts, named := a.accounts(), claimedKey(token)
	_, replaced := accounts.Keys.Find(named)
	if a.catchUp == nil || named == 0 || replaced || named == keyring.PrintOf(accounts.Key) {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, keyWait)
	defer cancel()
	if ctx.Err() != nil || a.catchUp(ctx) != nil {
		return errKeyUnknown
	}
	return nil
}

// AwaitKey blocks for up to 2 s if a login token may be of a key that this node has yet to learn, so that the other methods
// do not refuse it. Otherwise it is cheap. The error says that this node cannot tell now.
func (c Calls) AwaitKey(ctx context.Context, token string) error {
	a := c.Authority
	if strings.HasPrefix(token, secretPrefix) {
		return nil
	}
	if _, known := a.open(a.accounts(), token); known {
		return nil
	}
	return a.awaitKey(ctx, token)
}

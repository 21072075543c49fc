package auth

import (
	"crypto/sha256"
	"encoding/binary"
	"sync/atomic"
)

// openedSlots bounds the login tokens that are remembered, at about 300 bytes each.
const openedSlots = 1 << 14

// openedTokens remembers login tokens whose signature was right, since a client shows the same one
// with each request. Expiry, revocation and the account are not remembered. It is safe for
// concurrent use.
type openedTokens struct {
	slots [openedSlots]atomic.Pointer[openedToken] // by the token's hash; the newest stays
}

// openedToken is the content of a token that key signed.
type openedToken struct {
	claims
	id       uint64
	key      string
	sum      [sha256.Size]byte      // of the token, which is not kept
	verifier atomic.Pointer[string] // the last one that had the claims' version
}

// open is openToken, from memory where possible.
func (o *openedTokens) open(key, token string) (t *openedToken, ok bool) {
	if len(token) > maxToken {
		return nil, false
	}
	var text [512]byte // spares the allocation for tokens of ordinary length
	sum := sha256.Sum256(append(text[:0], token...))
	slot := &o.slots[binary.BigEndian.Uint64(sum[:])%openedSlots]
	if t = slot.Load(); t != nil && t.sum == sum && t.key == key {
		return t, true
	}
	t = &openedToken{key: key, sum: sum}
	if t.claims, t.id, ok = openToken(key, token); ok {
		slot.Store(t)
	}
	return t, ok
}

// issuedFor reports whether the token was given for this password hash or API token verifier.
func (t *openedToken) issuedFor(verifier string) bool {
	if known := t.verifier.Load(); known != nil && *known == verifier {
		return true
	}
	if version(verifier) != t.Version {
		return false
	}
	t.verifier.Store(new(verifier))
	return true
}

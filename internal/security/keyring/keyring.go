// Package keyring is what a cluster remembers about its signing keys besides the present one. It is pure and imports nothing
// of rollcall, so that account.Accounts can hold a Ring. Package rotation has the rules that change one.
package keyring

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"iter"
	"slices"
	"strconv"
	"strings"
)

// Print identifies a key without showing it. It is never 0.
type Print uint64

// PrintOf is the fingerprint of a key.
func PrintOf(key string) Print {
	sum := sha256.Sum256([]byte("fingerprint " + key))
	return Print(max(binary.BigEndian.Uint64(sum[:]), 1))
}

// ParsePrint is the inverse of String.
func ParsePrint(text string) (p Print, ok bool) {
	n, err := strconv.ParseUint(text, 16, 64)
	return Print(n), err == nil
}

// String has 16 hex digits.
func (p Print) String() string {
	return hex.EncodeToString(binary.BigEndian.AppendUint64(nil, uint64(p)))
}

// Ring is immutable. The zero value is that of a cluster whose first key has never been exposed.
type Ring struct {
	// Exposed says that a node has served without authentication while the present key existed.
	Exposed bool
	// Replaced are the earlier keys, the oldest first.
	Replaced []Replaced
	// Secrets are those of the access keys that are older than the present key, by name.
	Secrets []Secret
}

// Replaced is a key that signs no more.
type Replaced struct {
	Print Print
	// Key is accepted before Until, in milliseconds since 1970. Both are dropped at the next change after that.
	Key   string
	Until int64
	// Exposed is that of the Ring when the key was replaced.
	Exposed bool
	// Ended also revokes the subscriptions and watches that its tokens have opened, which outlast a token's expiry.
	Ended bool
	// Displaced says that a restore has put another key in its place, and that no rotation has followed.
	Displaced bool
}

// Accepted reports whether the key's tokens are accepted at a time in milliseconds since 1970.
func (r Replaced) Accepted(now int64) bool { return r.Key != "" && now < r.Until }

// Secret is that of an access key.
type Secret struct{ Name, Secret string }

// Compare orders by name.
func (s Secret) Compare(o Secret) int { return strings.Compare(s.Name, o.Name) }

// IsZero reports whether the ring needs no record.
func (r *Ring) IsZero() bool { return !r.Exposed && len(r.Replaced) == 0 && len(r.Secrets) == 0 }

// Find returns the entry of a replaced key, or the zero value.
func (r *Ring) Find(p Print) (old Replaced, found bool) {
	i := slices.IndexFunc(r.Replaced, func(old Replaced) bool { return old.Print == p })
	if i < 0 {
		return Replaced{}, false
	}
	return r.Replaced[i], true
}

// AcceptedAt yields the replaced keys that are accepted at a time in milliseconds since 1970.
func (r *Ring) AcceptedAt(now int64) iter.Seq[string] {
	return func(yield func(string) bool) {
		for _, old := range r.Replaced {
			if old.Accepted(now) && !yield(old.Key) {
				return
			}
		}
	}
}

// Kept returns the secret of an access key that is older than the present key.
func (r *Ring) Kept(name string) (secret string, found bool) {
	i, found := slices.BinarySearchFunc(r.Secrets, Secret{Name: name}, Secret.Compare)
	if !found {
		return "", false
	}
	return r.Secrets[i].Secret, true
}

// SecretOf is the secret of the access key with this name and salt, where key is the present one.
func (r *Ring) SecretOf(key, name, salt string) string {
	if secret, found := r.Kept(name); found {
		return secret
	}
	return Derive(key, salt)
}

// Derive is the secret of an access key that is made while key is the present one.
func Derive(key, salt string) string {
	h := hmac.New(sha256.New, []byte(key))
	h.Write([]byte("access key " + salt))
	return hex.EncodeToString(h.Sum(nil))
}

// Clone returns a copy that shares no memory with r.
func (r *Ring) Clone() Ring {
	c := Ring{Exposed: r.Exposed}
	for _, old := range r.Replaced {
		old.Key = strings.Clone(old.Key)
		c.Replaced = append(c.Replaced, old)
	}
	for _, s := range r.Secrets {
		c.Secrets = append(c.Secrets, Secret{strings.Clone(s.Name), strings.Clone(s.Secret)})
	}
	return c
}

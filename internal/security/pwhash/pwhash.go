// Package pwhash handles password hashes that were made elsewhere, without ever showing one. It is pure.
package pwhash

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"regexp"

	"golang.org/x/crypto/bcrypt"
)

// MaxCost bounds the work of one login, which anybody can start: about a second. Nacos uses 10.
const MaxCost = 14

var (
	whole = regexp.MustCompile(`^\$2[aby]\$\d\d\$[./A-Za-z0-9]{53}$`)
	// part also matches a hash that is cut off, or whose slashes JSON has escaped.
	part = regexp.MustCompile(`\$2[a-z]?\$\d\d\$[./A-Za-z0-9\\]*`)
)

// Check says why a hash cannot be an account's. The error continues a sentence about the hash.
func Check(hash string) error {
	switch cost, err := bcrypt.Cost([]byte(hash)); {
	case err != nil || !whole.MatchString(hash):
		return errors.New("is not a bcrypt hash")
	case cost > MaxCost:
		return fmt.Errorf("has the bcrypt cost %d, and the limit is %d", cost, MaxCost)
	}
	return nil
}

// Matches reports whether a hash passes Check and is that of the password.
func Matches(hash, password string) bool {
	return Check(hash) == nil && bcrypt.CompareHashAndPassword([]byte(hash), []byte(password)) == nil
}

// Fingerprint tells hashes apart. It hides the salt, so passwords cannot be tried against it.
func Fingerprint(hash string) string {
	sum := sha256.Sum256([]byte(hash))
	return hex.EncodeToString(sum[:8])
}

// Redact removes the hashes from a text.
func Redact(text string) string { return part.ReplaceAllLiteralString(text, "[hash]") }

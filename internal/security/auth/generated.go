package auth

import "golang.org/x/crypto/bcrypt"

// HashGenerated is the hash of a random password of at least 128 bits. Nobody can guess such a password, so the hash has
// bcrypt's lowest cost, and does not delay a cluster's first start.
func HashGenerated(password string) string {
	hash, _ := bcrypt.GenerateFromPassword([]byte(password), bcrypt.MinCost) // it fails only beyond MaxPassword
	return string(hash)
}

// IsGenerated reports whether a hash is one of HashGenerated. A password that somebody has chosen has a higher cost.
func IsGenerated(hash string) bool {
	cost, err := bcrypt.Cost([]byte(hash))
	return err == nil && cost == bcrypt.MinCost
}

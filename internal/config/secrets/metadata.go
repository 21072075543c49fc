package secrets

import "regexp"

var passwordInValue = regexp.MustCompile(`(?i)://[^/@]*:[^/@]*@|password=`)

// InMetadata reports whether an entry of metadata is likely a credential, such as the userpassword that Spring Boot Admin reads.
// The console has the same rule in ui/secretEntry.ts, and testdata/metadata.json tests both.
func InMetadata(key, value string) bool {
	return IsKey(key) || passwordInValue.MatchString(value)
}

// MaskMetadata returns a copy with Mask in place of each secret value.
func MaskMetadata(metadata map[string]string) (masked map[string]string, found bool) {
	masked = make(map[string]string, len(metadata))
	for key, value := range metadata {
		if value != "" && InMetadata(key, value) {
			value = Mask
			found = true
		}
		masked[key] = value
	}
	return masked, found
}

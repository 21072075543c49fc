package outside

import (
	"crypto/tls"
	"fmt"
	"strings"

	"github.com/rollcall-io/rollcall/internal/text/input"
)

const maxSecret = 4 << 10

// ReadSecret reads a file with one line. Errors name the flag, and show nothing of the content.
func ReadSecret(flag, path string) (string, error) {
	raw, err := input.ReadFile(path, maxSecret)
	if err == nil {
		raw, err = input.Text(raw)
	}
	if err != nil {
		return "", fmt.Errorf("--%s: %w", flag, err)
	}
	secret := strings.Trim(string(raw), "\n")
	if secret == "" || strings.Contains(secret, "\n") {
		return "", fmt.Errorf("--%s: %s must hold the secret as its only line", flag, path)
	}
	return secret, nil
}

// ReadTLS verifies servers by the CAs in a file, or by the system's without one.
func ReadTLS(flag, caFile string) (config *tls.Config, err error) {
	config = &tls.Config{MinVersion: tls.VersionTLS12}
	if caFile != "" {
		if config.RootCAs, err = input.CertPool(caFile); err != nil {
			return nil, fmt.Errorf("--%s: %w", flag, err)
		}
	}
	return config, nil
}

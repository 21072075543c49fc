// Package peerauth reads what nodes prove with that they belong together: the cluster secret
// or certificates. Changed files take effect for new connections, without a restart.
package peerauth

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"

	"github.com/rollcall-io/rollcall/internal/security/tlsconf"
	"github.com/rollcall-io/rollcall/internal/text/input"
	"github.com/rollcall-io/rollcall/raftnode/mux"
)

const (
	// MinSecret is the least length of a cluster secret in bytes.
	MinSecret = 16
	// altSuffix names the optional file, beside the secret's, with a second accepted secret.
	altSuffix = ".alt"
)

// Load reads the secret and the certificates, either of which may be unnamed. Its errors
// name the flag and the file; those of later reads go to report.
func Load(secretFile string, certs tlsconf.Files, report func(error)) (*tlsconf.Reloader[mux.Credentials], error) {
	own, err := tlsconf.NewReloader(func() (mux.Credentials, error) { return read(secretFile, certs) }, report,
		secretFile, secretFile+altSuffix, certs.Cert, certs.Key, certs.ClientCA)
	if err == nil {
		certs.Inspector.Follow(own)
	}
	return own, err
}

func read(secretFile string, certs tlsconf.Files) (c mux.Credentials, err error) {
	if secretFile != "" {
		if c.Secret, err = secret(secretFile); err != nil {
			return c, err
		}
		if c.AltSecret, err = secret(secretFile + altSuffix); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return c, err
		}
		addSpellings(&c)
	}
	if certs.Cert != "" {
		if c.TLS, err = certs.Read(); err != nil {
			return c, fmt.Errorf("--tls-cert-file, --tls-key-file, --tls-ca-file: %w", err)
		}
		c.TLS.RootCAs = c.TLS.ClientCAs // a node is client and server
	}
	return c, nil
}

// secret reads a secret, without the white space around it.
func secret(path string) ([]byte, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, fmt.Errorf("--cluster-secret-file: %w", err)
	}
	secret := bytes.TrimSpace(text)
	if len(secret) < MinSecret {
		return nil, fmt.Errorf("--cluster-secret-file %s: holds %d bytes, at least %d are needed "+
			"(head -c 32 /dev/urandom | base64 > %s)", path, len(secret), MinSecret, path)
	}
	return secret, nil
}

// addSpellings lets nodes whose files different editors saved reach each other. A node first dials with
// the bytes of its file, which is all that a member of an earlier release accepts, and then with the
// plain text. The marked form is accepted so that this usual case needs no second attempt.
func addSpellings(c *mux.Credentials) {
	if plain := plainSpelling(c.Secret); !bytes.Equal(plain, c.Secret) {
		c.Fallback = plain
	}
	for _, secret := range [][]byte{c.Secret, c.AltSecret} {
		if plain := plainSpelling(secret); len(plain) > 0 {
			c.AlsoAccepted = append(c.AlsoAccepted, plain, append([]byte(input.Mark), plain...))
		}
	}
}

// plainSpelling leaves random bytes, which are no text, as they are.
func plainSpelling(secret []byte) []byte {
	if len(secret)%2 == 1 && bytes.HasPrefix(secret, []byte("\xfe\xff")) {
		secret = append(bytes.Clone(secret), '\n') // half of a last line end in UTF-16 was trimmed
	}
	text, err := input.Text(secret)
	if text = bytes.TrimSpace(text); err != nil || len(text) < MinSecret {
		return bytes.TrimSpace(secret)
	}
	return text
}

// CheckSpelling returns an error if the secret file is text that earlier releases read as another
// secret. A file that Load refuses gives none.
func CheckSpelling(secretFile string) error {
	own, err := secret(secretFile)
	if err != nil || bytes.Equal(own, plainSpelling(own)) {
		return nil
	}
	fault := "is UTF-16 or has CRLF between its lines"
	if string(own) == input.Mark+string(plainSpelling(own)) {
		fault = "begins with a byte order mark"
	}
	return fmt.Errorf("--cluster-secret-file %s %s, so nodes of earlier releases reach this one only if their file has the same bytes: "+
		"once all are upgraded, save it as plain UTF-8 with LF", secretFile, fault)
}

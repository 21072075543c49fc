// Package peerauth reads what nodes authenticate each other with: the cluster secret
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
	raw, err := os.ReadFile(path)
	if err != nil {
		return nil, fmt.Errorf("--cluster-secret-file: %w", err)
	}
	if text, is := asText(raw); is {
		return text, nil
	}
	secret := bytes.TrimSpace(raw)
	if len(secret) < MinSecret {
		return nil, fmt.Errorf("--cluster-secret-file %s: holds %d bytes, at least %d are needed "+
			"(head -c 32 /dev/urandom | base64 > %s)", path, len(secret), MinSecret, path)
	}
	return secret, nil
}

// asText gives the same secret whichever editor has saved the file. It refuses random bytes that only begin like
// text, since decoding would lose some of them.
func asText(raw []byte) (text []byte, is bool) {
	text, err := input.Text(raw)
	text = bytes.TrimSpace(text)
	return text, err == nil && len(text) >= MinSecret && !bytes.ContainsAny(text, "\x00\ufffd")
}

package input

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"encoding/asn1"
	"encoding/pem"
	"fmt"
	"regexp"
)

// maxPEM bounds a PEM file, in bytes. A bundle of all public roots takes a fiftieth.
const maxPEM = 16 << 20

// blockEdge matches the first or last line of a block, also a misplaced one, unless it is a comment.
var blockEdge = regexp.MustCompile(`(?m)^[^#\n]*-----(BEGIN|END) `)

// oldLabel matches a label under which OpenSSL also reads a certificate. Go would pass over such a block.
var oldLabel = regexp.MustCompile(`(-----(?:BEGIN|END)) X509 CERTIFICATE-----`)

// PEM returns the text of a PEM file that has at least one block, and none whose lines are incomplete. Its errors name the file.
func PEM(path string) ([]byte, error) {
	raw, err := ReadFile(path, maxPEM)
	if err != nil {
		return nil, err
	}
	// The text between blocks need not be UTF-8: openssl writes a key's alias there in Latin-1.
	text, err := normalize(raw)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	// pem.Decode passes over a damaged block, so a bundle would lose a certificate unnoticed.
	blocks := 0
	for block, rest := pem.Decode(text); block != nil; block, rest = pem.Decode(rest) {
		blocks++
		isCertificate := block.Type == "CERTIFICATE" || block.Type == "X509 CERTIFICATE"
		if isCertificate && !isOneValue(block.Bytes) {
			return nil, fmt.Errorf("%s: has a damaged PEM block: in number %d, a line is missing or repeated", path, blocks)
		}
	}
	if 2*blocks < len(blockEdge.FindAllIndex(text, -1)) {
		return nil, fmt.Errorf("%s: has a damaged PEM block: each needs a -----BEGIN and an -----END line without indentation, "+
			"and only base64 between them; remove an unwanted block whole", path)
	}
	if blocks == 0 {
		return nil, fmt.Errorf("%s: holds no PEM certificate or key in UTF-8: "+
			"convert DER or PKCS #12 to PEM with openssl, and a Java key store with keytool first", path)
	}
	if isMixed(raw) {
		return nil, fmt.Errorf("%s: is partly UTF-16 or binary, as after >> in PowerShell: save all of it as UTF-8", path)
	}
	return oldLabel.ReplaceAll(text, []byte("$1 CERTIFICATE-----")), nil
}

// isMixed reports whether a file joins UTF-8 with UTF-16, in either order. Decoding makes one of the parts unreadable.
func isMixed(raw []byte) bool {
	hasPlainBlock := bytes.Contains(raw, []byte("-----BEGIN "))
	hasInnerNUL := bytes.Contains(bytes.TrimRight(raw, "\x00"), []byte{0}) // a C program may save its string's terminator
	return hasPlainBlock && hasInnerNUL
}

// isOneValue reports whether der has the length that it declares. It does not parse a certificate, because bundles of
// public roots hold some that Go refuses.
func isOneValue(der []byte) bool {
	rest, err := asn1.Unmarshal(der, new(asn1.RawValue))
	return err == nil && len(rest) == 0
}

// CertPool reads the certificates of a PEM file, at least one.
func CertPool(path string) (*x509.CertPool, error) {
	text, err := PEM(path)
	if err != nil {
		return nil, err
	}
	pool := x509.NewCertPool()
	if pool.AppendCertsFromPEM(text) {
		return pool, nil
	}
	// Such a block can also forbid the use of its certificate, so it is never taken for a plain one.
	if bytes.Contains(text, []byte("BEGIN TRUSTED CERTIFICATE")) {
		return nil, fmt.Errorf("%s: holds only OpenSSL's TRUSTED CERTIFICATE blocks: convert each that you trust with openssl x509", path)
	}
	return nil, fmt.Errorf("%s: holds no PEM certificate", path)
}

// KeyPair reads a chain of certificates and its key.
func KeyPair(certFile, keyFile string) (tls.Certificate, error) {
	chain, err := PEM(certFile)
	if err != nil {
		return tls.Certificate{}, err
	}
	key, err := PEM(keyFile)
	if err != nil {
		return tls.Certificate{}, err
	}
	pair, err := tls.X509KeyPair(chain, key)
	if err == nil {
		return pair, nil
	}
	if bytes.Contains(key, []byte("BEGIN ENCRYPTED PRIVATE KEY")) || bytes.Contains(key, []byte("Proc-Type: 4,ENCRYPTED")) {
		return pair, fmt.Errorf("%s: the key is encrypted: remove the passphrase with openssl pkey -in FILE", keyFile)
	}
	return pair, fmt.Errorf("the key must be that of the certificate, which must come first: %w", err)
}

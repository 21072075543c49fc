package input

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"encoding/asn1"
	"encoding/pem"
	"errors"
	"fmt"
	"strings"
)

// maxPEM bounds a PEM file, in bytes. A bundle of all public roots takes a fiftieth.
const maxPEM = 16 << 20

// PEM returns the text of a PEM file that has at least one block. Its errors name the file and,
// for the binary formats, the command that converts it.
func PEM(path string) ([]byte, error) {
	raw, err := ReadFile(path, maxPEM)
	if err != nil {
		return nil, err
	}
	text := raw
	if utf16Order(raw) == nil {
		text = bytes.ToValidUTF8(raw, []byte("?")) // the comments between blocks may have any encoding
		text = bytes.ReplaceAll(text, []byte{0}, nil)
	}
	text, err = Text(text)
	var tidy []byte
	for line := range strings.Lines(strings.ReplaceAll(string(text), "----------BEGIN", "-----\n-----BEGIN")) {
		tidy = append(append(tidy, Trim(line)...), '\n')
	}
	if block, _ := pem.Decode(tidy); block != nil {
		return tidy, nil
	}
	if format := binaryFormat(raw); format != nil {
		err = format
	} else if err == nil {
		err = errors.New("holds no PEM certificate or key")
	}
	return nil, fmt.Errorf("%s: %w", path, err)
}

// binaryFormat names what raw is instead of PEM, or returns nil.
func binaryFormat(raw []byte) error {
	var pfx struct {
		Version int
		Content struct{ Type asn1.ObjectIdentifier }
	}
	_, notPFX := asn1.Unmarshal(raw, &pfx)
	_, notDER := asn1.Unmarshal(raw, new([]asn1.RawValue))
	switch {
	case notPFX == nil && pfx.Version == 3, bytes.HasPrefix(raw, []byte("\x30\x80\x02\x01\x03")):
		return errors.New("is PKCS #12, not PEM: convert it with openssl pkcs12 -nodes -in FILE")
	case bytes.HasPrefix(raw, []byte("\xfe\xed\xfe\xed")):
		return errors.New("is a Java key store, not PEM: export it with keytool -importkeystore, then openssl pkcs12 -nodes")
	case notDER == nil:
		return errors.New("is DER, not PEM: convert it with openssl x509 -inform der, or openssl pkey -inform der")
	}
	return nil
}

// CertPool reads the certificates of a PEM file, at least one.
func CertPool(path string) (*x509.CertPool, error) {
	text, err := PEM(path)
	if err != nil {
		return nil, err
	}
	pool := x509.NewCertPool()
	if !pool.AppendCertsFromPEM(text) {
		return nil, fmt.Errorf("%s: holds no PEM certificate", path)
	}
	return pool, nil
}

// KeyPair is tls.LoadX509KeyPair for the files that PEM reads, with errors that name the cause.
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
	position := 0
	for block, rest := pem.Decode(chain); block != nil; block, rest = pem.Decode(rest) {
		if block.Type != "CERTIFICATE" {
			continue
		}
		position++
		if _, mismatch := tls.X509KeyPair(pem.EncodeToMemory(block), key); mismatch == nil {
			return pair, fmt.Errorf("%s: the chain is in the wrong order: certificate %d belongs to the key and must come first",
				certFile, position)
		}
	}
	return pair, err
}

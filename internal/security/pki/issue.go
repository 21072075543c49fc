package pki

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"fmt"
	"net"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/internal/system/atomicfile"
	"github.com/rollcall-io/rollcall/internal/text/input"
)

// backdating makes a new certificate valid also on a machine whose clock is behind by a time zone.
const backdating = 24 * time.Hour

func template(name string, validity time.Duration) *x509.Certificate {
	now := time.Now()
	return &x509.Certificate{
		Subject: pkix.Name{CommonName: name}, NotBefore: now.Add(-backdating), NotAfter: now.Add(validity),
		BasicConstraintsValid: true,
	}
}

func leafTemplate(node string, names []string, validity time.Duration) *x509.Certificate {
	t := template(node, validity)
	t.KeyUsage = x509.KeyUsageDigitalSignature
	t.ExtKeyUsage = []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth}
	slices.Sort(names)
	for _, name := range slices.Compact(names) {
		if ip := net.ParseIP(name); ip != nil {
			t.IPAddresses = append(t.IPAddresses, ip)
		} else {
			t.DNSNames = append(t.DNSNames, name)
		}
	}
	return t
}

func (d Dir) writeCA(old []*x509.Certificate) error {
	t := template("rollcall CA "+rand.Text()[:8], caValidity)
	t.IsCA, t.MaxPathLenZero, t.KeyUsage = true, true, x509.KeyUsageCertSign
	return d.issue(caName, t, nil, old)
}

func (d Dir) signer() (*tls.Certificate, error) {
	ca, err := input.KeyPair(d.CA(), d.Key(caName))
	if err != nil {
		return nil, fmt.Errorf("read the CA (rollcall tls init makes one): %w", err)
	}
	return &ca, nil
}

// issue writes a new key, and its certificate followed by more. Without a ca it signs itself.
func (d Dir) issue(name string, t *x509.Certificate, ca *tls.Certificate, more []*x509.Certificate) error {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return err
	}
	if ca == nil {
		ca = &tls.Certificate{Leaf: t, PrivateKey: key}
	}
	cert, err := x509.CreateCertificate(rand.Reader, t, ca.Leaf, key.Public(), ca.PrivateKey)
	if err != nil {
		return fmt.Errorf("certificate of %s: %w", name, err)
	}
	private, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		return err
	}
	if err := atomicfile.WriteBytes(d.Key(name), 0o600, encode("PRIVATE KEY", private)); err != nil {
		return err
	}
	return writeCertificates(d.Cert(name), cert, more)
}

func encode(kind string, der []byte) []byte {
	return pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der})
}

func writeCertificates(path string, first []byte, more []*x509.Certificate) error {
	text := encode("CERTIFICATE", first)
	for _, c := range more {
		text = append(text, encode("CERTIFICATE", c.Raw)...)
	}
	return atomicfile.WriteBytes(path, 0o644, text)
}

// Read returns the certificates of a PEM file, at least one.
func Read(path string) ([]*x509.Certificate, error) {
	text, err := input.PEM(path)
	if err != nil {
		return nil, err
	}
	var certs []*x509.Certificate
	for block, rest := pem.Decode(text); block != nil; block, rest = pem.Decode(rest) {
		c, err := x509.ParseCertificate(block.Bytes)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", path, err)
		}
		certs = append(certs, c)
	}
	if len(certs) == 0 {
		return nil, fmt.Errorf("%s: holds no PEM certificate", path)
	}
	return certs, nil
}

package input

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"math/big"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func newPair(t *testing.T) (cert, key string) {
	public, private, _ := ed25519.GenerateKey(nil)
	template := &x509.Certificate{SerialNumber: big.NewInt(1)}
	der, err := x509.CreateCertificate(rand.Reader, template, template, public, private)
	if err != nil {
		t.Fatal(err)
	}
	pkcs8, _ := x509.MarshalPKCS8PrivateKey(private)
	return string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})),
		string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: pkcs8}))
}

func fileOf(t *testing.T, content string) string {
	path := filepath.Join(t.TempDir(), "file.pem")
	if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestKeyPair_ReadsWhatEditorsSave(t *testing.T) {
	cert, key := newPair(t)
	issuer, _ := newPair(t)
	chains := append(saved(cert+issuer), Mark+cert+Mark+issuer, strings.ReplaceAll(cert+issuer, "\n", "\r"),
		cert+issuer+"\x00", "friendlyName: M\xfcller\n"+cert+issuer,
		"subject=Müller\n"+cert+"# -----BEGIN CERTIFICATE-----\n"+issuer, strings.ReplaceAll(cert+issuer, "\n", " \n"))
	for i, chain := range chains {
		keys := saved(key)
		if pair, err := KeyPair(fileOf(t, chain), fileOf(t, keys[i%len(keys)])); err != nil || len(pair.Certificate) != 2 {
			t.Errorf("%.40q: %d certificates, %v", chain, len(pair.Certificate), err)
		}
	}
}

func TestKeyPair_NamesTheCause(t *testing.T) {
	cert, key := newPair(t)
	issuer, otherKey := newPair(t)
	der, _ := pem.Decode([]byte(cert))
	for _, c := range []struct{ cert, key, says string }{
		{cert, "-----BEGIN ENCRYPTED PRIVATE KEY-----\nAAAA\n-----END ENCRYPTED PRIVATE KEY-----\n", "the key is encrypted: remove the passphrase"},
		{cert, "-----BEGIN RSA PRIVATE KEY-----\nProc-Type: 4,ENCRYPTED\n\nAAAA\n-----END RSA PRIVATE KEY-----\n", "the key is encrypted: remove the passphrase"},
		{"\x30\x10\x02\x01\x03\x30\x0b\x06\x09\x2a\x86\x48\x86\xf7\x0d\x01\x07\x01", key, "PKCS #12"},
		{string(der.Bytes), key, "DER"},
		{"\xfe\xed\xfe\xed\x00\x00\x00\x02", key, "Java key store"},
		{strings.TrimSpace(cert) + issuer, key, "damaged PEM block"},
		{cert + "  " + strings.ReplaceAll(issuer, "\n", "\n  "), key, "damaged PEM block"},
		{cert + "\xff\xfe" + strings.Join(strings.Split(issuer, ""), "\x00"), key, "partly UTF-16"},
		{"\xff\xfe" + strings.Join(strings.Split(cert, ""), "\x00") + "\x00" + strings.ReplaceAll(issuer, "\n", "\r\n"), key, "partly UTF-16"},
		{cert + issuer[1:], key, "damaged PEM block"},
		{cert + issuer[:100], key, "damaged PEM block"},
		{issuer + cert, key, "must come first"},
		{cert, otherKey, "does not match"},
		{"", key, "holds no PEM"},
	} {
		if _, err := KeyPair(fileOf(t, c.cert), fileOf(t, c.key)); err == nil || !strings.Contains(err.Error(), c.says) {
			t.Errorf("%v, want %q", err, c.says)
		}
	}
}

func TestCertPool_RefusesACertificateWithALineMissingOrRepeated(t *testing.T) {
	first, _ := newPair(t)
	second, _ := newPair(t)
	lines := slices.Collect(strings.Lines(second))
	for i, line := range lines {
		missing := slices.Concat(lines[:i], lines[i+1:])
		repeated := slices.Concat(lines[:i], []string{line}, lines[i:])
		for _, damaged := range [][]string{missing, repeated} {
			_, err := CertPool(fileOf(t, first+strings.Join(damaged, "")))
			if err == nil || !strings.Contains(err.Error(), "damaged PEM block") {
				t.Errorf("line %d, in %d of %d lines: %v", i+1, len(damaged), len(lines), err)
			}
		}
	}
}

func TestCertPool_KnowsOpenSSLsOtherLabels(t *testing.T) {
	cert, _ := newPair(t)
	want, err := CertPool(fileOf(t, cert))
	if err != nil {
		t.Fatal(err)
	}
	labelled := func(label string) string { return fileOf(t, strings.ReplaceAll(cert, "CERTIFICATE-", label+"-")) }
	if got, err := CertPool(labelled("X509 CERTIFICATE")); err != nil || !got.Equal(want) {
		t.Errorf("X509 CERTIFICATE is not read: %v", err)
	}
	if _, err := CertPool(labelled("TRUSTED CERTIFICATE")); err == nil || !strings.Contains(err.Error(), "only OpenSSL's TRUSTED") {
		t.Errorf("TRUSTED CERTIFICATE: %v", err)
	}
}

package tlsconf

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"math/big"
	"os"
	"path/filepath"
	"testing"
	"time"
)

// write makes a certificate with a serial number, and its key.
func write(t *testing.T, f Files, serial int64) {
	t.Helper()
	private, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	tmpl := &x509.Certificate{SerialNumber: big.NewInt(serial), NotAfter: time.Now().Add(time.Hour)}
	der, err := x509.CreateCertificate(rand.Reader, tmpl, tmpl, &private.PublicKey, private)
	if err != nil {
		t.Fatal(err)
	}
	keyDER, err := x509.MarshalECPrivateKey(private)
	if err != nil {
		t.Fatal(err)
	}
	for name, block := range map[string]*pem.Block{f.Cert: {Type: "CERTIFICATE", Bytes: der}, f.Key: {Type: "EC PRIVATE KEY", Bytes: keyDER}} {
		if err := os.WriteFile(name, pem.EncodeToMemory(block), 0o600); err != nil {
			t.Fatal(err)
		}
	}
}

func serial(t *testing.T, c *Certificates) int64 {
	t.Helper()
	cert, err := x509.ParseCertificate(c.Get().Certificates[0].Certificate[0])
	if err != nil {
		t.Fatal(err)
	}
	return cert.SerialNumber.Int64()
}

func TestCertificates_AreReadAgainWhenTheFilesChange(t *testing.T) {
	dir := t.TempDir()
	f := Files{Cert: filepath.Join(dir, "cert.pem"), Key: filepath.Join(dir, "key.pem")}
	write(t, f, 1)
	var faults []error
	c, err := Load(f, func(err error) { faults = append(faults, err) })
	if err != nil {
		t.Fatal(err)
	}
	now := c.looked
	c.now = func() time.Time { return now }
	write(t, f, 2)
	if got := serial(t, c); got != 1 {
		t.Errorf("%d within the pause between two looks", got)
	}
	now = now.Add(recheck)
	if got := serial(t, c); got != 2 {
		t.Errorf("%d after the change", got)
	}
	if err := os.WriteFile(f.Key, []byte("half a key"), 0o600); err != nil {
		t.Fatal(err)
	}
	now = now.Add(recheck)
	if got := serial(t, c); got != 2 || len(faults) != 1 {
		t.Errorf("%d with files that cannot be read, faults %v", got, faults)
	}
	write(t, f, 3)
	now = now.Add(recheck)
	if got := serial(t, c); got != 3 {
		t.Errorf("%d once they can be read again", got)
	}
}

package tlsconf

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"math/big"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// recipe describes the files of a port: a certificate, an intermediate CA and a root.
type recipe struct {
	leaf, middle, root x509.Certificate
	curve              elliptic.Curve
	foreignCA          bool
	withoutMiddle      bool
}

func (r recipe) sign(t *testing.T, c, by *x509.Certificate, byKey *ecdsa.PrivateKey, curve elliptic.Curve) ([]byte, *ecdsa.PrivateKey) {
	key, err := ecdsa.GenerateKey(curve, rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	if byKey == nil {
		byKey = key
	}
	der, err := x509.CreateCertificate(rand.Reader, c, by, key.Public(), byKey)
	if err != nil {
		t.Fatal(err)
	}
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}), key
}

// deploy writes files that work, with a serial number, after change has spoiled them.
func deploy(t *testing.T, f Files, serial int64, change func(*recipe)) {
	template := func(name string, ca bool) x509.Certificate {
		return x509.Certificate{
			SerialNumber: big.NewInt(serial), Subject: pkix.Name{CommonName: name}, IsCA: ca, BasicConstraintsValid: true,
			NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(time.Hour),
		}
	}
	r := recipe{leaf: template("n1", false), middle: template("middle", true), root: template("root", true), curve: elliptic.P256()}
	r.leaf.DNSNames = []string{"n1.example"}
	r.leaf.ExtKeyUsage = []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth}
	if change != nil {
		change(&r)
	}
	root, rootKey := r.sign(t, &r.root, &r.root, nil, elliptic.P256())
	middle, middleKey := r.sign(t, &r.middle, &r.root, rootKey, elliptic.P256())
	chain, key := r.sign(t, &r.leaf, &r.middle, middleKey, r.curve)
	if !r.withoutMiddle {
		chain = append(chain, middle...)
	}
	if r.foreignCA {
		root, _ = r.sign(t, &r.root, &r.root, nil, elliptic.P256())
	}
	der, err := x509.MarshalECPrivateKey(key)
	err = errors.Join(err, os.WriteFile(f.Cert, chain, 0o600), os.WriteFile(f.ClientCA, root, 0o600),
		os.WriteFile(f.Key, pem.EncodeToMemory(&pem.Block{Type: "EC PRIVATE KEY", Bytes: der}), 0o600))
	if err != nil {
		t.Fatal(err)
	}
}

// inspected is a port whose clock the test moves.
type inspected struct {
	Files
	certs   *Certificates
	clock   time.Time
	reports []error
}

func inspect(t *testing.T, port Port, change func(*recipe)) *inspected {
	dir := t.TempDir()
	p := &inspected{Files: Files{
		Cert: filepath.Join(dir, "cert"), Key: filepath.Join(dir, "key"), ClientCA: filepath.Join(dir, "ca"), Inspector: NewInspector(port),
	}}
	deploy(t, p.Files, 1, change)
	var err error
	if p.certs, err = Load(p.Files, func(err error) { p.reports = append(p.reports, err) }); err != nil {
		t.Fatalf("the start is refused: %v", err)
	}
	p.clock = time.Now()
	p.certs.now = func() time.Time { return p.clock }
	p.Inspector.now = p.certs.now
	return p
}

func (p *inspected) after(d time.Duration) Status {
	p.clock = p.clock.Add(d)
	s, _ := p.Inspector.Status()
	return s
}

func TestInspector_AFlawIsReportedAtAStartAndRefusedOnReload(t *testing.T) {
	past, future := time.Now().Add(-time.Minute), time.Now().Add(time.Minute)
	only := func(u x509.ExtKeyUsage) []x509.ExtKeyUsage { return []x509.ExtKeyUsage{u} }
	for name, test := range map[string]struct {
		change   func(*recipe)
		text     string
		peerOnly bool
	}{
		"expired":         {change: func(r *recipe) { r.leaf.NotAfter = past }, text: "it expired at"},
		"not yet valid":   {change: func(r *recipe) { r.leaf.NotBefore = future }, text: "not valid before"},
		"issuer expired":  {change: func(r *recipe) { r.middle.NotAfter = past }, text: `"CN=middle" expired`},
		"CA expired":      {change: func(r *recipe) { r.root.NotAfter = past }, text: "CA file is valid now"},
		"no server usage": {change: func(r *recipe) { r.leaf.ExtKeyUsage = only(x509.ExtKeyUsageClientAuth) }, text: "usage server"},
		"no names":        {change: func(r *recipe) { r.leaf.DNSNames = nil }, text: "name"},
		"unusable key":    {change: func(r *recipe) { r.curve = elliptic.P224() }, text: "trial handshake"},
		"name constraint": {change: func(r *recipe) { r.middle.PermittedDNSDomains = []string{"other"} }, text: "not permitted"},
		"no client usage": {change: func(r *recipe) { r.leaf.ExtKeyUsage = only(x509.ExtKeyUsageServerAuth) }, text: "usage client", peerOnly: true},
		"issuer's usage":  {change: func(r *recipe) { r.middle.ExtKeyUsage = only(x509.ExtKeyUsageServerAuth) }, text: "usage client", peerOnly: true},
		"foreign CA":      {change: func(r *recipe) { r.foreignCA = true }, text: "not in the CA file", peerOnly: true},
		"chain cut":       {change: func(r *recipe) { r.withoutMiddle = true }, text: "not in the CA file", peerOnly: true},
	} {
		t.Run(name, func(t *testing.T) {
			for _, port := range []Port{{Peer: true, Host: "n1.example"}, {}} {
				flawed := port.Peer || !test.peerOnly
				names := func(err error) bool { return err != nil && strings.Contains(err.Error(), test.text) }
				if s := inspect(t, port, test.change).after(0); names(s.Flaw) != flawed {
					t.Errorf("%+v at a start: %v", port, s.Flaw)
				}
				p := inspect(t, port, nil)
				deploy(t, p.Files, 2, test.change)
				p.after(recheck)
				s := p.after(recheck)
				if kept := serial(t, p.certs) == 1; s.Flaw != nil || names(s.Refused) != flawed || kept != flawed || (len(p.reports) == 1) != flawed {
					t.Errorf("%+v on reload: kept %v, %+v, reports %v", port, kept, s, p.reports)
				}
			}
		})
	}
}

func TestInspector_ARenewalKeepsAName(t *testing.T) {
	for name, taken := range map[string]bool{"other.test": false, "*.example": true, "advertised.test": true} {
		p := inspect(t, Port{Host: "advertised.test"}, nil)
		deploy(t, p.Files, 2, func(r *recipe) { r.leaf.DNSNames = []string{name} })
		if s := p.after(recheck); (s.Refused == nil) != taken {
			t.Errorf("%s: %v", name, s.Refused)
		}
	}
}

func TestInspector_AToleratedFlawDoesNotBlockARenewal(t *testing.T) {
	nameless := func(r *recipe) { r.leaf.DNSNames = nil }
	p := inspect(t, Port{}, nameless)
	deploy(t, p.Files, 2, nameless)
	if s := p.after(recheck); s.Refused != nil || serial(t, p.certs) != 2 {
		t.Errorf("refused: %v", s.Refused)
	}
}

func TestInspector_FollowsTheClock(t *testing.T) {
	p := inspect(t, Port{Peer: true}, nil)
	deploy(t, p.Files, 2, func(r *recipe) { r.leaf.NotBefore = time.Now().Add(time.Minute) })
	if s := p.after(recheck); s.Refused == nil {
		t.Error("taken before it is valid")
	}
	if s := p.after(2 * time.Minute); s.Refused != nil || serial(t, p.certs) != 2 {
		t.Errorf("not taken once it is valid: %v", s.Refused)
	}
	if s := p.after(time.Hour); s.Flaw == nil {
		t.Error("its expiry is not noticed")
	}
}

package grpcapi_test

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"math/big"
	"net"
	"os"
	"path/filepath"
	"testing"
	"time"

	"google.golang.org/grpc/credentials"

	"github.com/rollcall-io/rollcall/internal/grpcapi"
	"github.com/rollcall-io/rollcall/internal/grpcapi/payload"
	"github.com/rollcall-io/rollcall/internal/security/tlsconf"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

// authority is a certificate and its key, in files.
type authority struct {
	files tlsconf.Files
	pool  *x509.CertPool
	pair  tls.Certificate
}

// certify writes a certificate of a name that signs itself to dir.
func certify(t *testing.T, dir, name string) authority {
	t.Helper()
	private, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	tmpl := &x509.Certificate{
		SerialNumber: big.NewInt(time.Now().UnixNano()), Subject: pkix.Name{CommonName: name}, IsCA: true, BasicConstraintsValid: true,
		NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(time.Hour), IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)},
		KeyUsage: x509.KeyUsageDigitalSignature | x509.KeyUsageCertSign, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth},
	}
	der, err := x509.CreateCertificate(rand.Reader, tmpl, tmpl, &private.PublicKey, private)
	if err != nil {
		t.Fatal(err)
	}
	keyDER, err := x509.MarshalECPrivateKey(private)
	if err != nil {
		t.Fatal(err)
	}
	certPEM := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})
	keyPEM := pem.EncodeToMemory(&pem.Block{Type: "EC PRIVATE KEY", Bytes: keyDER})
	a := authority{files: tlsconf.Files{Cert: filepath.Join(dir, "cert.pem"), Key: filepath.Join(dir, "key.pem")}, pool: x509.NewCertPool()}
	for file, text := range map[string][]byte{a.files.Cert: certPEM, a.files.Key: keyPEM} {
		if err := os.WriteFile(file, text, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	a.pool.AppendCertsFromPEM(certPEM)
	if a.pair, err = tls.X509KeyPair(certPEM, keyPEM); err != nil {
		t.Fatal(err)
	}
	return a
}

func (w *world) served(c *grpcclient.Client) bool {
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Second)
	defer cancel()
	p, err := c.API.Request(ctx, &payload.Payload{Type: "ServerCheckRequest"})
	return err == nil && p.Type == "ServerCheckResponse"
}

func TestTLS_PlainAndSecureClientsOnOnePort(t *testing.T) {
	a := certify(t, t.TempDir(), "one")
	w := start(t, func(o *grpcapi.Options) { o.TLS = a.files })
	secure := w.open(credentials.NewTLS(&tls.Config{RootCAs: a.pool, ServerName: "127.0.0.1"}))
	secure.SetUp(grpcclient.JavaSetup)
	plain := w.dial()
	plain.Register("orders", "10.0.0.1")
	secure.Subscribe("orders", "")
	plain.Register("orders", "10.0.0.2")
	secure.Told("orders", "10.0.0.2")
	id := secure.OK("ServerCheckRequest", object{})["connectionId"].(string)
	w.server.Kick(id)
	w.until("the end of the secure stream", secure.Gone)
}

func TestTLS_StrictRefusesPlainText(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		a := certify(t, t.TempDir(), "one")
		w := startVirtual(t, func(o *grpcapi.Options) { o.TLS, o.Strict = a.files, true })
		if w.served(w.open()) {
			t.Error("plain text was served")
		}
		if !w.served(w.open(credentials.NewTLS(&tls.Config{RootCAs: a.pool, ServerName: "127.0.0.1"}))) {
			t.Error("TLS was not")
		}
	})
}

func TestTLS_ClientsShowACertificateWhenAskedTo(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		a := certify(t, t.TempDir(), "server")
		clients := certify(t, t.TempDir(), "client")
		files := a.files
		files.ClientCA = clients.files.Cert
		w := startVirtual(t, func(o *grpcapi.Options) { o.TLS = files })
		if w.served(w.open(credentials.NewTLS(&tls.Config{RootCAs: a.pool, ServerName: "127.0.0.1"}))) {
			t.Error("a client without a certificate was served")
		}
		if !w.served(w.open(credentials.NewTLS(&tls.Config{RootCAs: a.pool, ServerName: "127.0.0.1", Certificates: []tls.Certificate{clients.pair}}))) {
			t.Error("a client with one was not")
		}
	})
}

func TestTLS_FilesThatCannotBeUsedAreNamed(t *testing.T) {
	dir := t.TempDir()
	a := certify(t, dir, "one")
	junk := filepath.Join(dir, "junk.pem")
	if err := os.WriteFile(junk, []byte("junk"), 0o600); err != nil {
		t.Fatal(err)
	}
	for name, files := range map[string]tlsconf.Files{
		junk:                              {Cert: junk, Key: a.files.Key},
		filepath.Join(dir, "missing.pem"): {Cert: a.files.Cert, Key: filepath.Join(dir, "missing.pem")},
		junk + ": holds no":               {Cert: a.files.Cert, Key: a.files.Key, ClientCA: junk},
	} {
		if _, err := tlsconf.Load(files, nil); err == nil || !contains(err.Error(), name) {
			t.Errorf("%+v: %v", files, err)
		}
	}
}

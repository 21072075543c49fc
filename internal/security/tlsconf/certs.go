package tlsconf

import (
	"crypto/tls"
	"fmt"

	"github.com/rollcall-io/rollcall/internal/text/input"
)

// Files name what a server's TLS is made of, PEM files all. Without ClientCA clients need no
// certificate.
type Files struct {
	Cert, Key, ClientCA string
	// Inspector, if set, checks the files whenever they are read.
	Inspector *Inspector
}

// Certificates are the TLS settings that Files hold at present.
type Certificates = Reloader[*tls.Config]

// suites are the TLS 1.2 suites with forward secrecy and authenticated encryption. Go's
// default also offers CBC.
var suites = []uint16{
	tls.TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256, tls.TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256,
	tls.TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384, tls.TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384,
	tls.TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256, tls.TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256,
}

// Load reads the files of a server that offers the given ALPN protocols. Errors of later
// reads go to report.
func Load(f Files, report func(error), protocols ...string) (*Certificates, error) {
	certs, err := NewReloader(func() (*tls.Config, error) { return f.Read(protocols...) }, report, f.Cert, f.Key, f.ClientCA)
	if err == nil {
		f.Inspector.Follow(certs)
	}
	return certs, err
}

// OrCertificateOf returns f, with the certificate and key of other if f has none. The client CA stays that of f.
func (f Files) OrCertificateOf(other Files) Files {
	hasNone := f.Cert == "" && f.Key == ""
	if hasNone && other.Cert != "" && other.Key != "" {
		f.Cert, f.Key = other.Cert, other.Key
	}
	return f
}

// Validate checks that the files go together. prefix begins their flags, as "--http-tls".
func (f Files) Validate(prefix string) error {
	switch {
	case (f.Cert == "") != (f.Key == ""):
		return fmt.Errorf("%[1]s-cert-file, %[1]s-key-file: both are needed together", prefix)
	case f.ClientCA != "" && f.Cert == "":
		return fmt.Errorf("%[1]s-client-ca-file: needs %[1]s-cert-file and %[1]s-key-file", prefix)
	}
	return nil
}

// Read reads the files once, for use from now on. The errors name the file.
func (f Files) Read(protocols ...string) (*tls.Config, error) {
	conf, err := f.parse(protocols)
	if err != nil {
		return nil, err
	}
	if err := f.Inspector.admit(f, conf); err != nil {
		return nil, err
	}
	return conf, nil
}

func (f Files) parse(protocols []string) (*tls.Config, error) {
	cert, err := input.KeyPair(f.Cert, f.Key)
	if err != nil {
		return nil, fmt.Errorf("certificate %s and key %s: %w", f.Cert, f.Key, err)
	}
	conf := &tls.Config{
		MinVersion: tls.VersionTLS12, CipherSuites: suites, Certificates: []tls.Certificate{cert}, NextProtos: protocols,
	}
	if f.ClientCA == "" {
		return conf, nil
	}
	if conf.ClientCAs, err = input.CertPool(f.ClientCA); err != nil {
		return nil, fmt.Errorf("CA: %w", err)
	}
	conf.ClientAuth = tls.RequireAndVerifyClientCert
	return conf, nil
}

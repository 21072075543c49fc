package tlsconf

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"maps"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/internal/text/input"
)

// ErrNotYetValid is in the flaw of a certificate whose period has not begun.
var ErrNotYetValid = errors.New("is not valid before")

// flaws are the reasons for which the other side would refuse a handshake, by check.
type flaws map[string]error

func (f flaws) note(check string, err error) {
	if err != nil {
		f[check] = err
	}
}

// err joins the flaws in one line; it is nil without any.
func (f flaws) err() (all error) {
	for _, check := range slices.Sorted(maps.Keys(f)) {
		if all == nil {
			all = f[check]
		} else {
			all = fmt.Errorf("%w; %w", all, f[check])
		}
	}
	return all
}

// beyond reports whether f has a flaw that other does not have.
func (f flaws) beyond(other flaws) bool {
	return slices.ContainsFunc(slices.Collect(maps.Keys(f)), func(check string) bool { return other[check] == nil })
}

// material is what the files of one port held when they were read.
type material struct {
	// chain is the certificate and its issuers, as far as the files have them.
	chain []*x509.Certificate
	// cas verify the certificates of the other side.
	cas []*x509.Certificate
	// lasting are the flaws that do not depend on the time.
	lasting flaws
}

// examine checks what conf offers as a client of the port would.
func examine(f Files, conf *tls.Config, port Port) (*material, error) {
	offered := make([]*x509.Certificate, len(conf.Certificates[0].Certificate))
	m := &material{lasting: flaws{}}
	for i, der := range conf.Certificates[0].Certificate {
		var err error
		if offered[i], err = x509.ParseCertificate(der); err != nil && i == 0 {
			return nil, fmt.Errorf("certificate %s: %w", f.Cert, err)
		}
		m.lasting.note("chain", err)
	}
	offered = slices.DeleteFunc(offered, func(c *x509.Certificate) bool { return c == nil })
	if f.ClientCA != "" {
		text, err := input.PEM(f.ClientCA)
		if err != nil {
			return nil, fmt.Errorf("CA: %w", err)
		}
		m.cas = parseAll(text)
	}
	leaf := offered[0]
	if port.Peer {
		m.chain = chainOf(leaf, slices.Concat(offered[1:], m.cas), m.cas)
		m.checkAsPeer(port.Host)
	} else {
		m.chain = chainOf(leaf, offered[1:], nil)
		if len(namesOf(leaf)) == 0 {
			m.lasting.note("name", errors.New("it has no subject alternative name"))
		}
	}
	m.lasting.note("server", allows(m.chain, x509.ExtKeyUsageServerAuth, "server"))
	m.lasting.note("key", tryKey(conf, port.Peer))
	m.lasting.note("chain", m.verifyChain())
	return m, nil
}

func (m *material) checkAsPeer(host string) {
	if top := m.chain[len(m.chain)-1]; !slices.ContainsFunc(m.cas, top.Equal) {
		m.lasting.note("issuer", fmt.Errorf("its issuer %q is not in the CA file", top.Issuer))
	}
	m.lasting.note("client", allows(m.chain, x509.ExtKeyUsageClientAuth, "client"))
	if host != "" {
		m.lasting.note("name", m.chain[0].VerifyHostname(host))
	}
}

// verifyChain leaves the remaining rules, such as constraints and critical extensions, to
// crypto/x509. Validity periods are judged by flawsAt.
func (m *material) verifyChain() error {
	opts := x509.VerifyOptions{
		Roots: x509.NewCertPool(), Intermediates: x509.NewCertPool(), KeyUsages: []x509.ExtKeyUsage{x509.ExtKeyUsageAny},
	}
	opts.Roots.AddCert(m.chain[len(m.chain)-1])
	for _, c := range m.chain {
		opts.Intermediates.AddCert(c)
		if c.NotBefore.After(opts.CurrentTime) {
			opts.CurrentTime = c.NotBefore
		}
	}
	if slices.ContainsFunc(m.chain, func(c *x509.Certificate) bool { return c.NotAfter.Before(opts.CurrentTime) }) {
		return nil
	}
	_, err := m.chain[0].Verify(opts)
	return err
}

// flawsAt returns all flaws at a time.
func (m *material) flawsAt(now time.Time) flaws {
	f := maps.Clone(m.lasting)
	f.note("period", validAt(m.chain[0], now, "it"))
	for _, issuer := range m.chain[1:] {
		f.note("period of issuer", validAt(issuer, now, fmt.Sprintf("its issuer %q", issuer.Subject)))
	}
	if len(m.cas) > 0 && !slices.ContainsFunc(m.cas, func(c *x509.Certificate) bool { return validAt(c, now, "") == nil }) {
		f.note("period of CAs", errors.New("no certificate in the CA file is valid now"))
	}
	return f
}

func validAt(c *x509.Certificate, now time.Time, subject string) error {
	switch {
	case now.Before(c.NotBefore):
		return fmt.Errorf("%s %w %s", subject, ErrNotYetValid, c.NotBefore.UTC().Format(time.RFC3339))
	case now.After(c.NotAfter):
		return fmt.Errorf("%s expired at %s", subject, c.NotAfter.UTC().Format(time.RFC3339))
	}
	return nil
}

// allows checks an extended key usage. A certificate that lists none allows all.
func allows(chain []*x509.Certificate, usage x509.ExtKeyUsage, name string) error {
	for _, c := range chain {
		listed := len(c.ExtKeyUsage)+len(c.UnknownExtKeyUsage) > 0
		if listed && !slices.Contains(c.ExtKeyUsage, usage) && !slices.Contains(c.ExtKeyUsage, x509.ExtKeyUsageAny) {
			return fmt.Errorf("%q lacks the extended key usage %s", c.Subject, name)
		}
	}
	return nil
}

// tryKey runs a handshake in memory: a key can match its certificate and still be of a type
// or size that TLS does not take.
func tryKey(conf *tls.Config, peer bool) error {
	server := &tls.Config{
		Certificates: conf.Certificates, MinVersion: conf.MinVersion, CipherSuites: conf.CipherSuites, SessionTicketsDisabled: true,
	}
	if peer {
		server.MinVersion = tls.VersionTLS13
	}
	near, far := net.Pipe()
	deadline := time.Now().Add(5 * time.Second)
	near.SetDeadline(deadline)
	far.SetDeadline(deadline)
	var client sync.WaitGroup
	client.Go(func() {
		defer far.Close()
		// The chain has its own checks. Closing the pipe makes a refusal the server's error.
		_ = tls.Client(far, &tls.Config{InsecureSkipVerify: true}).Handshake()
	})
	err := tls.Server(near, server).Handshake()
	near.Close()
	client.Wait()
	if err != nil {
		return fmt.Errorf("a trial handshake fails: %w", err)
	}
	return nil
}

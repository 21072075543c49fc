package mux

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"fmt"
	"math/big"
	"net"
	"time"

	"github.com/rollcall-io/rollcall/internal/security/tlsconf"
)

const (
	// protocol is the ALPN name of a handshake that is bound to its TLS session.
	protocol = "rollcall-peer/2"
	// bindingLabel names the keying material that the proofs cover.
	bindingLabel = "EXPERIMENTAL rollcall peer handshake"
	bindingSize  = 32
	// throwawayName is the subject of the certificate of a node that was given none.
	throwawayName = "rollcall node without a certificate"
)

// channel is a connection that is ready for the handshake.
type channel struct {
	net.Conn
	// binding is a value that only the two ends of this connection share. A relay that ends TLS has another on each
	// side, so the proofs that it passes on fail.
	binding []byte
	// old says that the other end speaks the protocol of 1.4.0.
	old bool
}

// newThrowaway makes the TLS settings of a node without certificates. Nobody verifies its certificate, since the
// handshake authenticates the session. The key is random: one derived from the secret would let any caller guess at that offline.
func newThrowaway() (*tls.Config, error) {
	public, private, err := ed25519.GenerateKey(rand.Reader)
	if err != nil {
		return nil, err
	}
	never := time.Date(9999, time.December, 31, 0, 0, 0, 0, time.UTC) // a node that verifies it must not blame a clock
	template := &x509.Certificate{SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: throwawayName}, NotAfter: never}
	der, err := x509.CreateCertificate(rand.Reader, template, template, public, private)
	if err != nil {
		return nil, err
	}
	return &tls.Config{Certificates: []tls.Certificate{{Certificate: [][]byte{der}, PrivateKey: private}}}, nil
}

// peerTLS is a copy of base with the settings that every connection between nodes has.
func peerTLS(base *tls.Config) *tls.Config {
	config := base.Clone()
	config.MinVersion = tls.VersionTLS13
	config.NextProtos = []string{protocol}
	config.SessionTicketsDisabled = true
	config.DynamicRecordSizingDisabled = true // small first records help browsers, and cost a node system calls
	return config
}

// dialTLS begins TLS with the node at address. With certificates, that node must have one for its host.
func (m *Mux) dialTLS(raw net.Conn, own Credentials, address string) (channel, error) {
	secured := tls.Client(raw, clientTLS(own.TLS, address))
	if err := secured.Handshake(); err != nil {
		return channel{}, explainDial(err, own.TLS != nil)
	}
	switch {
	case secured.ConnectionState().NegotiatedProtocol == protocol:
		return bind(secured)
	case own.TLS == nil:
		return channel{}, errUnbound
	case m.admitsOld():
		return dialOld(secured)
	}
	return channel{}, errOldPeer
}

func clientTLS(own *tls.Config, address string) *tls.Config {
	if own == nil {
		return peerTLS(&tls.Config{InsecureSkipVerify: true}) // the handshake authenticates the session
	}
	config := peerTLS(own)
	if config.ServerName == "" {
		config.ServerName, _, _ = net.SplitHostPort(address)
	}
	if len(config.Certificates) > 0 {
		// Left to itself the library shows none when another CA is asked for, and the
		// other side could not say what is wrong with it.
		config.GetClientCertificate = func(*tls.CertificateRequestInfo) (*tls.Certificate, error) {
			return &config.Certificates[0], nil
		}
	}
	return config
}

// acceptChannel responds to what the caller has begun. With certificates, the caller must have one.
func (m *Mux) acceptChannel(raw net.Conn, own Credentials) (channel, error) {
	begun, isTLS, err := tlsconf.Sniff(raw)
	switch {
	case err != nil:
		return channel{}, err
	case !isTLS && own.TLS != nil:
		return channel{}, errNotTLS
	case !isTLS:
		return acceptOld(begun)
	}
	config, err := m.serverTLS(own.TLS)
	if err != nil {
		return channel{}, err
	}
	secured := tls.Server(begun, config)
	if err := secured.Handshake(); err != nil {
		return channel{}, &tlsError{err: err, certified: own.TLS != nil}
	}
	switch {
	case secured.ConnectionState().NegotiatedProtocol == protocol:
		return bind(secured)
	case own.TLS == nil:
		return channel{}, errUnbound
	}
	return acceptOld(secured)
}

func (m *Mux) serverTLS(own *tls.Config) (*tls.Config, error) {
	if own != nil {
		config := peerTLS(own)
		config.ClientAuth = tls.RequireAndVerifyClientCert
		return config, nil
	}
	throwaway, err := m.throwaway()
	if err != nil {
		return nil, fmt.Errorf("make a key for TLS: %w", err)
	}
	return peerTLS(throwaway), nil
}

func bind(secured *tls.Conn) (channel, error) {
	state := secured.ConnectionState()
	binding, err := state.ExportKeyingMaterial(bindingLabel, nil, bindingSize)
	return channel{Conn: secured, binding: binding}, err
}

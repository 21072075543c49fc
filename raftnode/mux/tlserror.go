package mux

import (
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
)

// Package bootstrap looks for phrases of these errors, because gRPC passes it only their text.
var (
	errNotTLS        = errors.New("TLS handshake: the other side does not speak TLS")
	errNoPeerPort    = errors.New("the address is not a peer port")
	errNoCertificate = errors.New("TLS handshake: this node has --tls-cert-file, and the other node has none")
	errUnbound       = errors.New("a proxy between the nodes ends TLS, or only the other node has --tls-cert-file")
	errHungUp        = errors.New("closed by peer before the handshake: the node is stopping, " +
		"or runs 1.4.0 and does not encrypt, or a firewall blocks encrypted connections")
)

// explainDial names the cause of a dialling side's failed TLS handshake. certified says that this node has a certificate.
func explainDial(err error, certified bool) error {
	_, otherProtocol := errors.AsType[tls.RecordHeaderError](err)
	unverified, isUnverified := errors.AsType[*tls.CertificateVerificationError](err)
	switch {
	case isHangUp(err) && certified:
		return errors.New("TLS handshake: closed by peer: the node is stopping, or runs 1.4.0 without --tls-cert-file")
	case isHangUp(err):
		return errHungUp
	case isTimeout(err): // says nothing about TLS
		return err
	case otherProtocol, strings.HasSuffix(err.Error(), "no application protocol"): // the library does not export an alert's type
		return errNoPeerPort
	case isUnverified && unverified.UnverifiedCertificates[0].Subject.CommonName == throwawayName:
		return errNoCertificate
	}
	return &tlsError{err: err}
}

// isHangUp reports whether the other side has closed or reset the connection. The number of a reset differs between systems.
func isHangUp(err error) bool {
	failed, isSocket := errors.AsType[*net.OpError](err)
	return errors.Is(err, io.EOF) || isSocket && (failed.Op == "read" || failed.Op == "write") && !failed.Timeout()
}

func isTimeout(err error) bool {
	failed, isNetwork := errors.AsType[net.Error](err)
	return isNetwork && failed.Timeout()
}

// tlsError is a TLS handshake that failed, on either side.
type tlsError struct {
	err error
	// certified says that the accepting side has demanded a certificate.
	certified bool
}

// Error is the library's text.
func (e *tlsError) Error() string { return fmt.Sprintf("TLS handshake: %v", e.err) }

// Unwrap is the error of the TLS library.
func (e *tlsError) Unwrap() error { return e.err }

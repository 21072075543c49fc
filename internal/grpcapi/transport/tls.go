package transport

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"

	"google.golang.org/grpc/credentials"

	"github.com/rollcall-io/rollcall/internal/protocol/proxyhint"
	"github.com/rollcall-io/rollcall/internal/security/tlsconf"
)

// sniffing is gRPC's view of a port on which TLS and plain text meet. Without certificates
// it takes plain text alone; strict takes TLS alone.
type sniffing struct {
	certs   *tlsconf.Certificates // nil: plain text only
	strict  bool
	refused func(peer net.Addr, agent string) // may be nil
	hints   *proxyhint.Log
	conns   ConnWatcher // may be nil
}

var errPlain = errors.New("plain text on a port that takes TLS only")

// ServerHandshake looks at the first byte and does what the client began. gRPC calls it in
// a goroutine of the connection and has set a deadline.
func (s sniffing) ServerHandshake(raw net.Conn) (net.Conn, credentials.AuthInfo, error) {
	conn, info, err := s.handshake(raw)
	if socket, ok := raw.(*Socket); ok && err == nil {
		conn = newMetered(conn, socket, s.hints.GRPCOpening())
		if s.conns != nil {
			conn = &watched{Conn: conn, socket: socket, watcher: s.conns}
		}
	}
	return conn, info, err
}

func (s sniffing) handshake(raw net.Conn) (net.Conn, credentials.AuthInfo, error) {
	if s.certs == nil {
		return raw, plainInfo(), nil
	}
	begun, isTLS, err := tlsconf.Sniff(raw)
	if err != nil {
		return nil, nil, err
	}
	if !isTLS {
		if s.strict {
			refusePlain(begun, s.hints, s.refused)
			return nil, nil, errPlain
		}
		return begun, plainInfo(), nil
	}
	if socket, ok := raw.(*Socket); ok {
		socket.secure.Store(true)
	}
	conn := tls.Server(begun, s.certs.Get())
	if err := conn.HandshakeContext(context.Background()); err != nil {
		return nil, nil, fmt.Errorf("TLS handshake: %w", err)
	}
	state := conn.ConnectionState()
	if state.NegotiatedProtocol != "h2" {
		return nil, nil, fmt.Errorf("TLS handshake: client speaks %q, not h2", state.NegotiatedProtocol)
	}
	return conn, credentials.TLSInfo{State: state, CommonAuthInfo: credentials.CommonAuthInfo{SecurityLevel: credentials.PrivacyAndIntegrity}}, nil
}

// plain is the AuthInfo of a connection without TLS.
type plain struct{ credentials.CommonAuthInfo }

func plainInfo() credentials.AuthInfo {
	return plain{credentials.CommonAuthInfo{SecurityLevel: credentials.NoSecurity}}
}

// AuthType is the name of this kind of connection.
func (plain) AuthType() string { return "insecure" }

// ClientHandshake is not for servers.
func (sniffing) ClientHandshake(context.Context, string, net.Conn) (net.Conn, credentials.AuthInfo, error) {
	return nil, nil, errors.New("transport: these credentials are a server's")
}

// Info describes the credentials.
func (sniffing) Info() credentials.ProtocolInfo {
	return credentials.ProtocolInfo{SecurityProtocol: "tls"}
}

// Clone is a copy.
func (s sniffing) Clone() credentials.TransportCredentials { return s }

// OverrideServerName is not for servers.
func (sniffing) OverrideServerName(string) error { return nil }

// Package grpcport is what an operator sets of a node's gRPC port.
package grpcport

import (
	"errors"
	"fmt"
	"net"
	"strconv"

	"github.com/rollcall-io/rollcall/internal/security/tlsconf"
)

const (
	// Off as the address means that there is no gRPC port.
	Off = "off"
	// offset is what clients of Nacos 2.x add to the port that they are given.
	offset = 1000
)

// Settings are the gRPC port's as an operator gives them.
type Settings struct {
	// Addr is host:port, Off, or empty for HTTPAddr with its port plus 1000.
	Addr     string
	HTTPAddr string
	TLS      tlsconf.Files
	// Required refuses plain text. A client CA implies it.
	Required bool
}

// Address is what to listen on, "" for no port. A port of 0 stays 0, any.
func (s Settings) Address() string {
	if s.Addr == Off {
		return ""
	}
	if s.Addr != "" {
		return s.Addr
	}
	host, text, err := net.SplitHostPort(s.HTTPAddr)
	if err != nil {
		return s.HTTPAddr // Validate of the HTTP address says what is wrong with it
	}
	port, err := net.LookupPort("tcp", text)
	if err != nil || port == 0 {
		return s.HTTPAddr
	}
	return net.JoinHostPort(host, strconv.Itoa(port+offset))
}

// Strict tells whether plain text is refused. A demand for client certificates would mean nothing otherwise.
func (s Settings) Strict() bool { return s.Required || s.TLS.ClientCA != "" }

// Validate returns all that cannot work, joined. It opens no file.
func (s Settings) Validate() error {
	var bad []error
	if address := s.Address(); address != "" {
		_, port, err := net.SplitHostPort(address)
		if err == nil {
			_, err = net.LookupPort("tcp", port)
		}
		switch {
		case err != nil && s.Addr != "":
			bad = append(bad, fmt.Errorf("--grpc-addr %q: must be host:port, :port or off", s.Addr))
		case err != nil:
			bad = append(bad, fmt.Errorf("--http-addr %q: leaves no port 1000 above it for gRPC clients: set --grpc-addr, or off", s.HTTPAddr))
		}
	}
	return errors.Join(append(bad, s.TLS.Validate("--grpc-tls"))...)
}

package proxyhint

import (
	"errors"
	"net"
	"syscall"
)

// sign is how a connection with a mistake begins.
type sign struct {
	prefix string
	hint   Hint
}

const (
	proxyV1 = "PROXY "
	proxyV2 = "\r\n\r\n\x00\r\nQUIT\n"
	preface = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"
	// nginxSettings is the first frame of grpc_pass, which adds no header that would tell:
	// no header table, no pushes, the largest window.
	nginxSettings = "\x00\x00\x12\x04\x00\x00\x00\x00\x00" +
		"\x00\x01\x00\x00\x00\x00" + "\x00\x02\x00\x00\x00\x00" + "\x00\x04\x7f\xff\xff\xff"
)

// ProxyHeaderSize is how many bytes tell the PROXY protocol of either version.
const ProxyHeaderSize = len(proxyV2)

var (
	httpSigns = []sign{{proxyV1, ProxyProtocol}, {proxyV2, ProxyProtocol}, {preface, HTTP2OnHTTPPort}}
	grpcSigns = []sign{{proxyV1, ProxyProtocol}, {proxyV2, ProxyProtocol}, {preface + nginxSettings, CallProxy},
		{"GET /", HTTP1OnGRPCPort}, {"POST /", HTTP1OnGRPCPort}, {"PUT /", HTTP1OnGRPCPort}, {"DELETE /", HTTP1OnGRPCPort}}
)

// Opening follows the first bytes of one connection, however they are split into reads. It is for one
// goroutine at a time. The zero value looks for nothing.
type Opening struct {
	log      *Log
	signs    []sign
	seen     int   // bytes so far
	possible uint8 // a bit for each sign that these bytes begin
}

// GRPCOpening returns the Opening of a new connection to the gRPC port.
func (l *Log) GRPCOpening() Opening { return l.opening(grpcSigns) }

func (l *Log) opening(signs []sign) Opening {
	return Opening{log: l, signs: signs, possible: 1<<len(signs) - 1}
}

// Saw takes the next bytes that were read from c. After the first few it costs one comparison.
func (o *Opening) Saw(c net.Conn, b []byte) {
	if o.possible != 0 {
		o.match(c, b)
	}
}

func (o *Opening) match(c net.Conn, b []byte) {
	for i, s := range o.signs {
		if o.possible&(1<<i) == 0 {
			continue
		}
		rest := s.prefix[o.seen:]
		n := min(len(rest), len(b))
		if string(b[:n]) != rest[:n] {
			o.possible &^= 1 << i
		} else if n == len(rest) {
			o.possible = 0
			o.log.Warn(s.hint, c.RemoteAddr())
		}
	}
	o.seen += len(b)
}

// Listener returns inner, the listener of an HTTP port, with a look at how each connection begins.
func (l *Log) Listener(inner net.Listener) net.Listener { return &listener{inner, l} }

type listener struct {
	net.Listener
	log *Log
}

// Accept is that of net.Listener.
func (l *listener) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return &watched{c, l.log.opening(httpSigns)}, nil
}

type watched struct {
	net.Conn
	opening Opening
}

// Read is that of net.Conn.
func (w *watched) Read(b []byte) (int, error) {
	n, err := w.Conn.Read(b)
	w.opening.Saw(w.Conn, b[:n])
	return n, err
}

// SyscallConn gives access to the socket, where the HTTP fast path looks whether a client has left.
func (w *watched) SyscallConn() (syscall.RawConn, error) {
	if socket, ok := w.Conn.(syscall.Conn); ok {
		return socket.SyscallConn()
	}
	return nil, errors.ErrUnsupported
}

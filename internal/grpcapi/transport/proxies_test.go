package transport

import (
	"bytes"
	"io"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/peer"

	"github.com/rollcall-io/rollcall/internal/protocol/proxyhint"
	"github.com/rollcall-io/rollcall/internal/security/tlsconf"
)

func TestHandshake_HintsAtTheProxyProtocol(t *testing.T) {
	for name, s := range map[string]sniffing{
		"plain": {}, "with TLS": {certs: new(tlsconf.Certificates)}, "TLS only": {certs: new(tlsconf.Certificates), strict: true},
	} {
		var log bytes.Buffer
		s.hints = new(proxyhint.Recent).Log("gRPC", hclog.New(&hclog.LoggerOptions{Output: &log}))
		sent := &replayed{from: strings.NewReader("PROXY TCP4 127.0.0.1 127.0.0.1 1 2\r\n")}
		if conn, _, err := s.ServerHandshake(&Socket{Conn: sent}); err == nil {
			io.ReadFull(conn, make([]byte, prefaceSize))
		}
		if !strings.Contains(log.String(), "send-proxy") {
			t.Errorf("%s: log %q", name, &log)
		}
	}
}

// replayed is a connection that gives a text, and drops what is written.
type replayed struct {
	net.Conn
	from io.Reader
}

func (r *replayed) Read(b []byte) (int, error)    { return r.from.Read(b) }
func (*replayed) Write(b []byte) (int, error)     { return len(b), nil }
func (*replayed) SetReadDeadline(time.Time) error { return nil }
func (*replayed) RemoteAddr() net.Addr            { return &net.TCPAddr{} }

func TestStream_HintsAtAProxyThatAddsHeaders(t *testing.T) {
	for header, want := range map[string]bool{"x-forwarded-for": true, "user-agent": false} {
		var log bytes.Buffer
		ctx := peer.NewContext(t.Context(), &peer.Peer{Addr: &net.TCPAddr{}})
		hintAtCallProxy(ctx, metadata.Pairs(header, "x"), new(proxyhint.Recent).Log("gRPC", hclog.New(&hclog.LoggerOptions{Output: &log})))
		if strings.Contains(log.String(), "mode tcp") != want {
			t.Errorf("%s: log %q", header, &log)
		}
	}
}

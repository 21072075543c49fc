// Package https adds TLS to a node's HTTP port. HTTP and HTTPS share the port, so a fleet
// moves client by client, and clients that derive the gRPC port from it keep working.
package https

import (
	"fmt"
	"net"
	"net/http"

	"github.com/hashicorp/go-hclog"

	"github.com/rollcall-io/rollcall/internal/observe/mistakes"
	"github.com/rollcall-io/rollcall/internal/security/tlsconf"
)

// Settings are the TLS settings of the HTTP port. The zero value serves plain HTTP only.
type Settings struct {
	tlsconf.Files
	// Required refuses plain HTTP. A ClientCA implies it.
	Required bool
}

// Strict tells whether plain HTTP is refused.
func (s Settings) Strict() bool { return s.Required || s.ClientCA != "" }

// Secure returns the listener that server must serve, and makes server refuse plain HTTP
// where the settings say so, except on the paths of probes. clients hears who sends it. Without a
// certificate, and after an error, it returns l and leaves server as it is.
func (s Settings) Secure(l net.Listener, server *http.Server, probes []string, clients *mistakes.Log, log hclog.Logger) (net.Listener, error) {
	if s.Cert == "" {
		return l, nil
	}
	// HTTP/1.1 only: the bound on connections is also the bound on requests.
	certs, err := tlsconf.Load(s.Files, func(err error) { log.Error("HTTPS certificate", "err", err) }, "http/1.1")
	if err != nil {
		return l, fmt.Errorf("TLS of the HTTP port: %w", err)
	}
	server.Handler = &plainGate{next: server.Handler, strict: s.Strict(), probes: probes, clients: clients}
	return tlsconf.NewListener(l, certs, server.ReadHeaderTimeout), nil
}

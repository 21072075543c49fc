package clitest

import (
	"net/http/httputil"
	"net/netip"
	"net/url"
	"os"
	"path/filepath"
	"testing"

	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/server"
)

// AdminPassword is the first password in a cluster of WithAdmin.
const AdminPassword = "the-first-password"

// WithAdmin returns a tweak for Live that gives admin the AdminPassword, and then calls more unless that is nil.
func WithAdmin(t *testing.T, more func(*server.Options)) func(*server.Options) {
	file := filepath.Join(t.TempDir(), "password")
	if err := os.WriteFile(file, []byte(AdminPassword), 0o600); err != nil {
		t.Fatal(err)
	}
	return func(o *server.Options) {
		o.AuthAdminPasswordFile = file
		if more != nil {
			more(o)
		}
	}
}

// Open is a tweak for --auth=false. It needs memnet.Test, since it binds all addresses: on loopback the setting is never stored.
// A connection to such an address counts as from another machine, unless FromNode was called.
func Open(o *server.Options) {
	o.AuthOff = true
	o.HTTPAddr = "0.0.0.0:0"
}

// Relay is a reverse proxy without forwarding headers, so that the node takes its callers for its own machine.
func Relay(node *url.URL) *httputil.ReverseProxy {
	return &httputil.ReverseProxy{Rewrite: func(r *httputil.ProxyRequest) {
		r.SetURL(node)
		r.Out.Host = r.In.Host
	}}
}

// FromElsewhere makes later connections come from another machine than the nodes'. It needs memnet.Test.
func FromElsewhere() { memnet.Current().SetOrigin(netip.MustParseAddr("127.0.0.6")) }

// FromNode makes later connections come from the nodes' own machine. It needs memnet.Test.
func FromNode() { memnet.Current().SetOrigin(netip.MustParseAddr("127.0.0.1")) }

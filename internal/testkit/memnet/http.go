package memnet

import (
	"net/http"
	"net/http/httptest"

	"github.com/rollcall-io/rollcall/internal/system/sockets"
)

// NewUnstartedServer is that of httptest, on the caller's network: in memory inside Test, and real outside.
// Send requests with Client, not with the server's own.
func NewUnstartedServer(handler http.Handler) *httptest.Server {
	l, err := sockets.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		panic(err) // as httptest does
	}
	return &httptest.Server{Listener: l, Config: &http.Server{Handler: handler}}
}

// NewServer is NewUnstartedServer, started.
func NewServer(handler http.Handler) *httptest.Server {
	s := NewUnstartedServer(handler)
	s.Start()
	return s
}

// Client replaces http.DefaultClient on the caller's network. It keeps no connection, so it needs no closing.
func Client() *http.Client {
	return &http.Client{Transport: &http.Transport{DialContext: sockets.Dial, DisableKeepAlives: true}}
}

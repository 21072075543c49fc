package probe

import (
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/rollcall-io/rollcall/internal/registry"
)

func TestExplained_NamesTheCauseAndQuotesNothingOfTheHost(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch r.URL.Path {
		case "/busy":
			http.Error(w, "a secret", http.StatusServiceUnavailable)
		case "/banner":
			conn, _, _ := http.NewResponseController(w).Hijack()
			_, _ = io.WriteString(conn, "SSH-2.0-secret\r\n")
			_ = conn.Close()
		}
	}))
	expect := func(ctx context.Context, c Checker, path, want string) {
		t.Helper()
		if _, got := c.Check(ctx, server.Listener.Addr().String(), registry.Checker{Path: path}); got != want {
			t.Errorf("%T %s: cause %q, want %q", c, path, got, want)
		}
	}
	expect(t.Context(), NewHTTP(), "/up", "")
	expect(t.Context(), NewHTTP(), "/busy", "status 503, expected 200")
	expect(t.Context(), NewHTTP(), "/banner", "no valid response")
	expired, cancel := context.WithTimeout(t.Context(), 0)
	defer cancel()
	expect(expired, TCP{}, "", "timeout")
	server.Close()
	for _, c := range []Checker{TCP{}, NewHTTP()} {
		expect(t.Context(), c, "", "connection refused")
	}
}

package link

import (
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/hashicorp/go-hclog"

	"github.com/rollcall-io/rollcall/internal/system/hostdial"
)

func newDialer(t *testing.T, s Settings) *hostdial.Dialer {
	d := s.NewDialer(hclog.NewNullLogger())
	t.Cleanup(d.Close)
	return d
}

// Behind a load balancer, only a new connection reaches another node. Nodes of 1.2.0 keep the old one open.
func TestChanges_UsesANewConnectionAfterAFailure(t *testing.T) {
	callers := make(chan string, 2)
	other := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		callers <- r.RemoteAddr
		w.Header().Set(nodeHeader, "n1")
		w.WriteHeader(http.StatusServiceUnavailable)
		io.WriteString(w, `{"error":{"code":"no_leader","message":"no leader"}}`)
	}))
	defer other.Close()
	p := Settings{Links: []Link{{Name: "l", Servers: []string{other.URL}}}}.Peers(newDialer(t, Settings{}))[0]
	defer p.CloseIdle()
	for range cap(callers) {
		if _, err := p.Changes(t.Context(), "public", "a", Position{}); err == nil {
			t.Fatal("the call has succeeded")
		}
	}
	first := <-callers
	second := <-callers
	if first == second {
		t.Errorf("both calls came from %s", first)
	}
}

// A proxy can end a response cleanly although the node has not finished it.
func TestChanges_TakesNoPartOfAResponseForTheWhole(t *testing.T) {
	const whole = `[{"head":{"cluster":"b"}},{"service":"G@@s","ip":"127.0.0.1","port":80}]`
	bodies := make(chan string, 1)
	other := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set(nodeHeader, "n1")
		io.WriteString(w, <-bodies)
	}))
	defer other.Close()
	p := Settings{Links: []Link{{Name: "l", Servers: []string{other.URL}}}}.Peers(newDialer(t, Settings{}))[0]
	defer p.CloseIdle()
	read := func(body string) error {
		bodies <- body
		changes, err := p.Changes(t.Context(), "public", "a", Position{})
		if err != nil {
			return err
		}
		defer changes.Close()
		for err == nil {
			_, err = changes.Next()
		}
		return err
	}
	if err := read(whole); !errors.Is(err, io.EOF) {
		t.Fatalf("the whole response: %v", err)
	}
	for length := range len(whole) {
		err := read(whole[:length])
		if errors.Is(err, io.EOF) || !strings.Contains(err.Error(), "the connection was closed") {
			t.Errorf("%s: %v", whole[:length], err)
		}
	}
}

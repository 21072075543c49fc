package api

import (
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"
)

const nobody = "127.0.0.1:1"

var put = Request{Method: http.MethodPut, Path: Path("instance"), Body: struct{}{}}

// node answers with the handlers in turn, and then with the last one again.
func node(t *testing.T, answers ...http.HandlerFunc) (addr string, calls *atomic.Int64) {
	calls = new(atomic.Int64)
	srv := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		io.Copy(io.Discard, r.Body)
		answers[min(int(calls.Add(1)), len(answers))-1](w, r)
	}))
	t.Cleanup(srv.Close)
	return srv.URL, calls
}

func ok(w http.ResponseWriter, _ *http.Request) { io.WriteString(w, "{}") }

func refuse(status int, code string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(status)
		fmt.Fprintf(w, `{"error":{"code":%q,"message":%[1]q}}`, code)
	}
}

func connect(t *testing.T, cfg Config) *Client {
	t.Helper()
	cfg.Timeout = wait.Patience
	c, err := New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	return c
}

func TestDo_WriteOfUnknownOutcomeIsNeverRepeated(t *testing.T) {
	for name, first := range map[string]http.HandlerFunc{
		"the node says so":   refuse(503, apiv1.CodeOutcomeUnknown),
		"a proxy gave up":    func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(504) },
		"connection is lost": func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) },
		"answer is cut off":  func(w http.ResponseWriter, _ *http.Request) { w.Header().Set("Content-Length", "9") },
	} {
		t.Run(name, func(t *testing.T) {
			a, callsA := node(t, first)
			b, callsB := node(t, ok)
			c := connect(t, Config{Addrs: []string{a, b}})
			if err := c.Do(t.Context(), put, nil); !errors.Is(err, ErrOutcomeUnknown) ||
				callsA.Load()+callsB.Load() != 1 {
				t.Errorf("write: %v after %d and %d calls", err, callsA.Load(), callsB.Load())
			}
			if err := c.Get(t.Context(), Path("services"), nil, nil); err != nil {
				t.Errorf("a read must move on: %v", err)
			}
		})
	}
}

func TestDo_WriteThatWasNotAppliedMovesOnAndOutlastsAnElection(t *testing.T) {
	a, callsA := node(t, refuse(503, apiv1.CodeNotReady))
	b, _ := node(t, refuse(503, apiv1.CodeNoLeader), ok)
	c := connect(t, Config{Addrs: []string{nobody, a, b}})
	for range 2 { // the second write starts at the node that answered
		if err := c.Do(t.Context(), put, nil); err != nil || callsA.Load() != 2 {
			t.Fatalf("%v after %d calls of the node that is not ready", err, callsA.Load())
		}
	}
}

func TestDo_AdviceFitsWhatTheNodesSay(t *testing.T) {
	for code, advice := range map[string]string{apiv1.CodeNoLeader: "--stale", apiv1.CodeNotReady: "rollcall doctor"} {
		addr, _ := node(t, refuse(503, code))
		// Too short for a second round, but the hold lets a slow machine finish the first.
		err := connect(t, Config{Addrs: []string{addr}}).Do(t.Context(), Request{Path: Path("configs"), Timeout: time.Millisecond, Hold: wait.Patience}, nil)
		if !errors.Is(err, ErrUnavailable) || !strings.Contains(err.Error(), advice) {
			t.Errorf("%s: %v, want advice with %q", code, err, advice)
		}
	}
}

func TestDo_RefusalIsFinal(t *testing.T) {
	a, _ := node(t, refuse(404, apiv1.CodeNotFound), ok)
	if err := connect(t, Config{Addrs: []string{a, a}}).Do(t.Context(), put, nil); !IsNotFound(err) {
		t.Error(err)
	}
}

func TestDo_NodeThatHangsIsGivenUp(t *testing.T) {
	a, _ := node(t, func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() })
	err := connect(t, Config{Addrs: []string{a}}).Do(t.Context(), Request{Timeout: 50 * time.Millisecond}, nil)
	if !errors.Is(err, ErrUnavailable) {
		t.Error(err)
	}
}

func TestDo_TrustsTheGivenCAOnly(t *testing.T) {
	srv := httptest.NewTLSServer(http.HandlerFunc(ok))
	defer srv.Close()
	err := connect(t, Config{Addrs: []string{srv.URL}}).Do(t.Context(), put, nil)
	if err == nil || !strings.Contains(err.Error(), "--ca-file") {
		t.Errorf("without the CA: %v", err)
	}
	ca, block := filepath.Join(t.TempDir(), "ca.pem"), &pem.Block{Type: "CERTIFICATE", Bytes: srv.Certificate().Raw}
	if err := os.WriteFile(ca, pem.EncodeToMemory(block), 0o600); err != nil {
		t.Fatal(err)
	}
	c := connect(t, Config{Addrs: []string{srv.Listener.Addr().String()}, CAFile: ca})
	if err := c.Do(t.Context(), put, nil); err != nil {
		t.Errorf("with the CA: %v", err)
	}
}

func TestFirst_FollowsCursors(t *testing.T) {
	const total = 2*pageSize + 5
	a, _ := node(t, func(w http.ResponseWriter, r *http.Request) {
		var page apiv1.Page[int]
		next, _ := strconv.Atoi(r.FormValue("cursor"))
		for limit, _ := strconv.Atoi(r.FormValue("limit")); next < total && len(page.Items) < limit; next++ {
			page.Items = append(page.Items, next)
		}
		if next < total {
			page.Next = strconv.Itoa(next)
		}
		json.NewEncoder(w).Encode(page)
	})
	for limit, want := range map[int]int{0: total, 3: 3, pageSize + 1: pageSize + 1} {
		got, err := First[int](t.Context(), connect(t, Config{Addrs: []string{a}}), Path("numbers"), nil, limit)
		if err != nil || len(got) != want || got[want-1] != want-1 {
			t.Errorf("limit %d: %d items, %v", limit, len(got), err)
		}
	}
}

func TestBaseURL(t *testing.T) {
	for addr, want := range map[string]string{
		"n1": "http://n1:8848", "n1:80": "http://n1:80", "[::1]": "http://[::1]:8848",
		"https://lb/rc/": "https://lb/rc",
		"":               "", "ftp://n1": "", "n1:port": "", "http://ann:secret@n1": "",
	} {
		if got, err := BaseURL(addr, false); got != want || (err == nil) != (want != "") {
			t.Errorf("%q: %q, %v", addr, got, err)
		}
	}
}

func TestDo_SendsNoTextThatIsNotUTF8(t *testing.T) {
	addr, calls := node(t, ok)
	c := connect(t, Config{Addrs: []string{addr}})
	for says, body := range map[string]any{
		"password is not UTF-8":      apiv1.Credentials{User: "ann", Password: "Gr\xfc\xdfe-7731"},
		"metadata.zone is not UTF-8": &apiv1.InstanceSpec{Metadata: map[string]string{"a": "b", "zone": "\xbb\xaa"}},
		"metadata is not UTF-8":      apiv1.ServiceSpec{Metadata: map[string]string{"a": "b", "\xbb\xaa": "c"}},
	} {
		err := c.Do(t.Context(), Request{Method: http.MethodPut, Path: put.Path, Body: body}, nil)
		if Status(err) != http.StatusBadRequest || !strings.HasPrefix(err.Error(), says) || calls.Load() != 0 {
			t.Errorf("%v after %d requests, want %q", err, calls.Load(), says)
		}
	}
}

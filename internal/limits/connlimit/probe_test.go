package connlimit

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

// full is the address of a listener whose one place is taken.
func full(t *testing.T) string {
	t.Helper()
	inner, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	probes := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("X-Path", r.URL.Path)
		fmt.Fprint(w, "alive")
	})
	l := New(inner, Options{Max: 1, Probes: probes, ProbePaths: []string{"/livez"}, Metrics: prometheus.NewRegistry()})
	ended := make(chan struct{})
	first := make(chan net.Conn, 1)
	go func() {
		defer close(ended)
		for {
			c, err := l.Accept()
			if err != nil {
				return
			}
			first <- c
		}
	}()
	taken := dial(t, inner.Addr().String())
	accepted := <-first
	t.Cleanup(func() {
		_ = l.Close()
		<-ended
		_ = accepted.Close()
		_ = taken.Close()
	})
	return inner.Addr().String()
}

func dial(t *testing.T, address string) net.Conn {
	t.Helper()
	c, err := net.DialTimeout("tcp", address, 5*time.Second)
	if err != nil {
		t.Fatal(err)
	}
	if err := c.SetDeadline(time.Now().Add(10 * time.Second)); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.Close() })
	return c
}

// ask sends a request over a connection of its own and returns the whole answer.
func ask(t *testing.T, address, request string) (status int, text string) {
	t.Helper()
	c := dial(t, address)
	if _, err := io.WriteString(c, request); err != nil {
		t.Fatal(err)
	}
	resp, err := http.ReadResponse(bufio.NewReader(c), nil)
	if err != nil {
		t.Fatalf("%q: %v", request, err)
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	if err != nil || !resp.Close {
		t.Fatalf("%q: %v, the connection stays: %t", request, err, !resp.Close)
	}
	return resp.StatusCode, string(body)
}

// Clients that held all connections kept the prober out, and the node was restarted.
func TestListener_ProbesAreAnsweredWhenItIsFull(t *testing.T) {
	t.Parallel()
	address := full(t)
	if status, text := ask(t, address, "GET /livez HTTP/1.1\r\nHost: a\r\n\r\n"); status != 200 || text != "alive" {
		t.Errorf("a probe: %d %q", status, text)
	}
	for _, other := range []string{
		"GET /nacos/v1/ns/instance/list?serviceName=a HTTP/1.1\r\nHost: a\r\n\r\n", "POST /livez HTTP/1.1\r\nHost: a\r\nContent-Length: 0\r\n\r\n",
		"GET /livez/more HTTP/1.1\r\nHost: a\r\n\r\n", "nonsense\r\n\r\n",
	} {
		if status, text := ask(t, address, other); status != 503 || text != "too many connections\n" {
			t.Errorf("%q: %d %q", other, status, text)
		}
	}
}

// Those that say nothing are refused too, and hold up nobody for longer than a look takes.
func TestListener_SilentOnesAreRefused(t *testing.T) {
	t.Parallel()
	address := full(t)
	var silent []net.Conn
	for range looksAtOnce + 4 {
		silent = append(silent, dial(t, address))
	}
	for i, c := range silent {
		if answer, err := io.ReadAll(c); err != nil || !strings.HasPrefix(string(answer), "HTTP/1.1 503 ") {
			t.Errorf("silent connection %d: %q, %v", i, answer, err)
		}
	}
	if status, _ := ask(t, address, "GET /livez HTTP/1.1\r\nHost: a\r\n\r\n"); status != 200 {
		t.Errorf("a probe afterwards: %d", status)
	}
}

func TestShares_LeaveRoomForPeersFilesAndProbes(t *testing.T) {
	t.Parallel()
	for descriptors, want := range map[uint64]Share{
		0: {20_000, 256}, 1 << 20: {20_000, 256}, 1024: {816, 128}, 256: {144, 32}, 64: {16, 8}, 1<<64 - 1: {20_000, 256}, 20_100: {19_764, 256},
	} {
		if got := Shares(descriptors, 20_000, 256); got != want {
			t.Errorf("of %d descriptors: %+v, want %+v", descriptors, got, want)
		}
	}
	if got := Shares(256, 100, 256); got.Clients != 100 {
		t.Errorf("fewer than there are: %+v", got)
	}
}

//go:build unix

package main

import (
	"bufio"
	"bytes"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/freeport"
)

// asProcess tells this test's own binary to be rollcall.
const asProcess = "TEST_BINARY_IS_ROLLCALL"

func TestMain(m *testing.M) {
	if os.Getenv(asProcess) != "" {
		main()
	}
	os.Exit(m.Run())
}

// process is a rollcall of its own.
type process struct {
	http, peer string
	cmd        *exec.Cmd
	ended      chan struct{}
}

// startProcess runs a node alone, after the commands of a shell; what it logs goes to log.
func startProcess(t *testing.T, shell string, log io.Writer) *process {
	t.Helper()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	secret := filepath.Join(t.TempDir(), "secret") // without one a node alone opens no peer port
	if err := os.WriteFile(secret, []byte("a secret for tests alone"), 0o600); err != nil {
		t.Fatal(err)
	}
	p := &process{http: freeport.FreeAddress(t), peer: freeport.FreeAddress(t), ended: make(chan struct{})}
	p.cmd = exec.Command("/bin/sh", "-c", shell+`exec "$0" "$@"`, self, "serve", "--data-dir", t.TempDir(),
		"--http-addr", p.http, "--grpc-addr", "127.0.0.1:0", "--peer-addr", p.peer, "--push-addr", "127.0.0.1:0",
		"--cluster-secret-file", secret)
	p.cmd.Env = append(os.Environ(), asProcess+"=1")
	p.cmd.Stdout, p.cmd.Stderr = log, log
	if err := p.cmd.Start(); err != nil {
		t.Fatal(err)
	}
	go func() {
		defer close(p.ended)
		_ = p.cmd.Wait() // how it ended is in its ProcessState
	}()
	t.Cleanup(func() {
		_ = p.cmd.Process.Signal(syscall.SIGTERM)
		select {
		case <-p.ended:
		case <-time.After(20 * time.Second):
			_ = p.cmd.Process.Kill()
			<-p.ended
			t.Error("the process did not end")
		}
	})
	p.until(t, "is ready", func() bool { status, _ := p.ask(http.MethodGet, "/readyz"); return status == http.StatusOK })
	return p
}

// until polls for at most 20 seconds.
func (p *process) until(t *testing.T, what string, holds func() bool) {
	t.Helper()
	for end := time.Now().Add(20 * time.Second); !holds(); {
		select {
		case <-p.ended:
			t.Fatalf("the process ended before it %s: %v", what, p.cmd.ProcessState)
		case <-time.After(20 * time.Millisecond):
		}
		if time.Now().After(end) {
			t.Fatalf("the process never %s", what)
		}
	}
}

// ask sends a request over a connection of its own; status 0 for none that was answered.
func (p *process) ask(method, path string) (status int, text string) {
	client := &http.Client{Timeout: 5 * time.Second, Transport: &http.Transport{DisableKeepAlives: true}}
	req, err := http.NewRequest(method, "http://"+p.http+path, nil)
	if err != nil {
		return 0, err.Error()
	}
	resp, err := client.Do(req)
	if err != nil {
		return 0, err.Error()
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	if err != nil {
		return 0, err.Error()
	}
	return resp.StatusCode, string(body)
}

// A process whose log's reader goes away loses lines and goes on: it died of SIGPIPE, three
// nodes at once when their log shipper was restarted.
func TestServe_LogReaderGoesAway(t *testing.T) {
	for name, shell := range map[string]string{"ignored as systemd does": "trap '' PIPE; ", "default": ""} {
		t.Run(name, func(t *testing.T) {
			r, w, err := os.Pipe()
			if err != nil {
				t.Fatal(err)
			}
			p := startProcess(t, shell, w)
			if err := w.Close(); err != nil {
				t.Fatal(err)
			}
			if _, err := bufio.NewReader(r).ReadString('\n'); err != nil {
				t.Fatalf("no line was logged: %v", err)
			}
			if err := r.Close(); err != nil {
				t.Fatal(err)
			}
			for range 3 { // each logs a line
				if status, text := p.ask(http.MethodPut, "/nacos/v1/ns/operator/log?logName=root&logLevel=info"); status != http.StatusOK {
					t.Fatalf("a request that logs: %d %s, the process: %v", status, text, p.cmd.ProcessState)
				}
			}
			if status, text := p.ask(http.MethodPost, "/nacos/v1/ns/instance?serviceName=a&ip=10.0.0.1&port=80"); status != http.StatusOK {
				t.Errorf("a write afterwards: %d %s", status, text)
			}
		})
	}
}

// lines is a log that may be read while it is written.
type lines struct {
	mu sync.Mutex
	b  bytes.Buffer
}

func (l *lines) Write(b []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.b.Write(b)
}

func (l *lines) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.b.String()
}

// Idle connections took all descriptors: no probe was answered and no peer let in.
func TestServe_MoreIdleConnectionsThanDescriptors(t *testing.T) {
	log := new(lines)
	p := startProcess(t, "ulimit -n 256; ", log)
	if text := log.String(); !strings.Contains(text, "descriptors=256") || !strings.Contains(text, "max_connections=20000") {
		t.Errorf("the clamped bound is not logged: %s", text)
	}
	var idle []net.Conn
	defer func() {
		for _, c := range idle {
			_ = c.Close()
		}
	}()
	for i := range 600 {
		c, err := net.DialTimeout("tcp", p.http, 5*time.Second)
		if err != nil {
			t.Fatalf("idle connection %d: %v", i, err)
		}
		idle = append(idle, c)
	}
	for i, c := range idle[len(idle)-300:] { // far more than the bound are refused
		_ = c.SetDeadline(time.Now().Add(10 * time.Second))
		if text, err := io.ReadAll(c); err != nil || !strings.HasPrefix(string(text), "HTTP/1.1 503 ") {
			t.Fatalf("idle connection %d is not refused: %q, %v", i+300, text, err)
		}
	}
	p.until(t, "answers /livez", func() bool { status, _ := p.ask(http.MethodGet, "/livez"); return status == http.StatusOK })
	if status, text := p.ask(http.MethodGet, "/nacos/v1/ns/instance/list?serviceName=a"); status != http.StatusServiceUnavailable || text != "too many connections\n" {
		t.Errorf("one client more: %d %q", status, text)
	}
	p.wantPeerPort(t)
	descriptors, err := os.ReadDir("/proc/" + strconv.Itoa(p.cmd.Process.Pid) + "/fd")
	if err == nil && len(descriptors) > 224 {
		t.Errorf("%d of 256 descriptors are in use", len(descriptors))
	}
	for _, c := range idle[:300] {
		_ = c.Close()
	}
	p.until(t, "serves clients again", func() bool {
		status, _ := p.ask(http.MethodGet, "/nacos/v1/ns/instance/list?serviceName=a")
		return status == http.StatusOK
	})
}

// wantPeerPort dials the peer port as one that is no peer: it is let in and cut off.
func (p *process) wantPeerPort(t *testing.T) {
	t.Helper()
	c, err := net.DialTimeout("tcp", p.peer, 5*time.Second)
	if err != nil {
		t.Fatalf("the peer port: %v", err)
	}
	defer c.Close()
	if err := c.SetDeadline(time.Now().Add(10 * time.Second)); err != nil {
		t.Fatal(err)
	}
	if _, err := io.WriteString(c, "GET / HTTP/1.1\r\nHost: a\r\n\r\n"); err != nil {
		t.Fatalf("the peer port: %v", err)
	}
	if _, err := io.ReadAll(c); err != nil && strings.Contains(err.Error(), "timeout") {
		t.Errorf("the peer port accepts nobody: %v", err)
	}
}

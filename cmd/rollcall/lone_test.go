//go:build unix

package main

import (
	"net/http"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/freeport"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"
)

// firstResponse repeats a request without a pause, until the node neither refuses the connection nor says that it is starting.
func (p *process) firstResponse(t *testing.T, method, path string) string {
	t.Helper()
	for end := time.Now().Add(wait.Patience); time.Now().Before(end); {
		status, text := p.ask(method, path)
		starting := status == 0 || strings.Contains(text, "server is STARTING")
		if !starting {
			return text
		}
	}
	t.Fatal("the node never became ready")
	return ""
}

func TestLoneNode_TakesItsFirstWriteWithoutAnElectionTimeout(t *testing.T) {
	address := freeport.FreeAddress(t)
	args := []string{"--data-dir", t.TempDir(), "--grpc-addr", "off", "--election-timeout", "1h"}
	p, _ := launch(t, address, nil, args...)
	if text := p.firstResponse(t, http.MethodPost, readConfig+"a&content=before"); text != "true" {
		t.Fatalf("the first write: %s", text)
	}
	p.end(syscall.SIGKILL)

	p, _ = launch(t, address, nil, args...)
	if text := p.firstResponse(t, http.MethodGet, readConfig+"a"); text != "before" {
		t.Errorf("the first read after a kill: %s", text)
	}
	if _, text := p.ask(http.MethodPost, readConfig+"a&content=after"); text != "true" {
		t.Errorf("the first write after a kill: %s", text)
	}
}

func TestServe_TakesALoginAsSoonAsItIsReady(t *testing.T) {
	const password = "a-first-password"
	file := folderOf(t, "password", password) + "/password"
	for name, isReady := range map[string]func(*process, *lines) bool{
		"by its log": func(_ *process, log *lines) bool { return strings.Contains(log.String(), "node is ready") },
		"by its probe": func(p *process, _ *lines) bool {
			status, _ := p.ask(http.MethodGet, "/readyz")
			return status == http.StatusOK
		},
	} {
		t.Run(name, func(t *testing.T) {
			p, log := launch(t, freeport.FreeAddress(t), nil, "--data-dir", t.TempDir(), "--grpc-addr", "off", "--auth", "--auth-admin-password-file", file)
			p.until(t, "is ready", func() bool { return isReady(p, log) })
			if status, text := p.ask(http.MethodPost, "/nacos/v1/auth/login?username=admin&password="+password); status != http.StatusOK {
				t.Errorf("the login: %d %s", status, text)
			}
		})
	}
}

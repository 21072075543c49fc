package clitest

import (
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

// Through starts a proxy for a node, and returns its address. Commands that use it one at a time can tell BeforeActing.
func (s *Shell) Through(node string) string {
	proxy := Relay(&url.URL{Scheme: "http", Host: node})
	proxy.Transport = memnet.Client().Transport
	server := memnet.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if mayChange(r) {
			job := s.latest.Load()
			job.early.CompareAndSwap(nil, new(job.printed()))
		}
		proxy.ServeHTTP(w, r)
	}))
	s.T.Cleanup(server.Close)
	return server.Listener.Addr().String()
}

// BeforeActing is what the latest command printed before its first changing request passed Through.
// If it sent none, that is all of its output, and acted is false.
func (s *Shell) BeforeActing() (printed string, acted bool) {
	job := s.latest.Load()
	if early := job.early.Load(); early != nil {
		return *early, true
	}
	return job.printed(), false
}

// mayChange is true for every request that is not known to be harmless.
func mayChange(r *http.Request) bool {
	if r.Method == http.MethodGet || r.URL.Query().Get("dryRun") == "true" {
		return false
	}
	return !slices.Contains([]string{"login", "plan", "configs/plan", "configs/rollouts"}, strings.TrimPrefix(r.URL.Path, "/api/v1/"))
}

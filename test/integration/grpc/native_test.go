package grpc

import (
	"encoding/json"
	"net/http"
	"testing"

	"github.com/rollcall-io/rollcall/fsm"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/server"
)

// newest starts a cluster, and waits until it has the highest feature level.
func newest(t *testing.T, size int, tweak func(*server.Options)) *cluster.Cluster {
	c := cluster.Start(t, size, tweak)
	for _, m := range c.Members() {
		c.Until("the feature level", func() bool { return m.Node.State().FeatureLevel() == fsm.Level })
	}
	return c
}

// native makes a request to /api/v1 that must succeed.
func native[T any](t *testing.T, m *cluster.Member, method, target, body string) (out T) {
	t.Helper()
	a, err := m.Call(method, "/api/v1"+target, body, "Content-Type: application/json")
	if err != nil || a.Status != http.StatusOK || json.Unmarshal([]byte(a.Body), &out) != nil {
		t.Fatalf("%s %s: %d %s %v", method, target, a.Status, a.Body, err)
	}
	return out
}

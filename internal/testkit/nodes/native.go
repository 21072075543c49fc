package nodes

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/wait"
)

// Native sends a request to a route of /api/v1, given with its query; body is JSON or empty.
// The error is that of the connection. Safe for concurrent use.
func (n *Node) Native(ctx context.Context, method, route, body string) (Answer, error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	return send(ctx, n.c.client, method, "http://"+n.HTTP+"/api/v1"+route, "application/json", body)
}

// formed reports whether n has applied the cluster id and the member records, which a leader writes
// after it is ready. A node that wants credentials or holds its feature level counts as formed.
func formed(n *Node) bool {
	status, _ := n.Native(context.Background(), http.MethodGet, "/status", "")
	if status.Status/100 == 4 || strings.Contains(strings.Join(n.c.args, " "), "--max-feature-level") {
		return true
	}
	members, _ := n.Native(context.Background(), http.MethodGet, "/members", "")
	return status.Status == http.StatusOK && !strings.Contains(status.Body, `"clusterId":""`) &&
		members.Status == http.StatusOK && !strings.Contains(members.Body, `"revision":0`)
}

// SameHistory waits until all nodes answer with the same bytes for the timeline and for the overrides.
func (c *Cluster) SameHistory() {
	c.t.Helper()
	for _, route := range []string{"/events", "/overrides"} {
		var differs string
		wait.Until(c.t, "the same "+route+" on all nodes", func() bool {
			differs = c.difference(route + "?limit=10000")
			return differs == ""
		}, func() string { return differs })
	}
}

// difference says which node fails a read or answers it differently, "" when none does.
func (c *Cluster) difference(route string) string {
	var first string
	for _, n := range c.nodes {
		a, err := n.Native(context.Background(), http.MethodGet, route, "")
		if first = cmp.Or(first, a.Body); err != nil || a.Status != http.StatusOK || a.Body != first {
			return fmt.Sprintf("%s: %v, %d %.500s\nthe first node: %.500s", n.ID, err, a.Status, a.Body, first)
		}
	}
	return ""
}

// overridePause is the time between two changes of overrides beside a write load.
const overridePause = 500 * time.Millisecond

// overriding is a task that sets and clears weights of the first instances of a writer's service, so
// that faults hit overrides too. Failures do not matter: only the agreement of the nodes is checked.
func overriding(service string, via func() []*Node) func(context.Context) {
	i := 0
	return func(ctx context.Context) {
		i++
		method, body := http.MethodPut, fmt.Sprintf(`{"weight":%d}`, 2+i%100)
		if i%3 == 0 {
			method, body = http.MethodDelete, ""
		}
		if nodes := via(); len(nodes) > 0 {
			route := fmt.Sprintf("/override?service=%s&ip=10.0.0.%d&port=80", service, 1+i%4)
			_, _ = nodes[i%len(nodes)].Native(ctx, method, route, body)
		}
	}
}

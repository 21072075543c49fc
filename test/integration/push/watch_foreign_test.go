package push

import (
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

// A rebuilt cluster counts from the start again, so the index of its predecessor says nothing about what a watcher has.
func TestWatch_IndexOfAnotherClusterGetsTheFullState(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		const header = "X-Rollcall-Cluster"
		c := cluster.Start(t, 1, nil)
		m := c.Leader()
		state := m.Node.State()
		c.Until("the cluster's id", func() bool { return state.ClusterID() != "" })
		for _, tc := range []struct {
			named string
			ahead uint64
			full  bool
		}{{"predecessor", 0, true}, {"predecessor", 1000, true}, {state.ClusterID(), 0, false}, {"*", 0, false}} {
			req, err := http.NewRequestWithContext(t.Context(), http.MethodGet, fmt.Sprint(m.HTTP, watchAll, "&wait=1s&index=", state.Applied()+tc.ahead), nil)
			if err != nil {
				t.Fatal(err)
			}
			req.Header.Set(header, tc.named)
			resp, err := c.Client(0).Do(req)
			if err != nil {
				t.Fatal(err)
			}
			body, err := io.ReadAll(resp.Body)
			resp.Body.Close()
			if err != nil || resp.StatusCode != http.StatusOK || resp.Header.Get(header) != state.ClusterID() || strings.Contains(string(body), `"reset":true`) != tc.full {
				t.Errorf("%+v: %s from cluster %q: %s, %v", tc, resp.Status, resp.Header.Get(header), body, err)
			}
		}
	})
}

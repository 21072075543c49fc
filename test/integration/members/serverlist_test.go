package members

import (
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/registry/roster"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/freeport"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/server"
)

func TestServerList_FollowsAReplacementWithoutLoginOrMajority(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c, n1, n2, n3 := startThree(t, func(o *server.Options) {
			o.HTTPAddr, o.ContextPath, o.Auth = freeport.FreeAddress(t), "/registry", true
		})
		awaitList := func(nodes ...*cluster.Member) {
			t.Helper()
			var lines []string
			for _, m := range nodes {
				lines = append(lines, strings.TrimPrefix(m.HTTP, "http://")+"\n")
			}
			slices.Sort(lines)
			want := strings.Join(lines, "")
			c.Until("server list "+want, func() bool {
				got, err := n1.Call(http.MethodGet, "/registry/serverlist?namespace=prod", "")
				return err == nil && got.Status == http.StatusOK && got.Body == want
			})
		}
		awaitList(n1, n2, n3)

		n3.Stop()
		change(t, n1, roster.Change{Action: roster.Remove, ID: n3.ID})
		n4 := c.Add()
		awaitList(n1, n2, n4)

		n2.Stop()
		n4.Stop()
		c.Until("loss of the majority", func() bool { return n1.Node.Raft().Condition() == roster.Stale })
		awaitList(n1, n2, n4)
	})
}

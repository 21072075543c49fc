package members

import (
	"context"
	"encoding/json"
	"net/http"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/raftnode"
	"github.com/rollcall-io/rollcall/server"
)

// The guide logs in right after it has started the nodes. Slow writes prolong the time between the first election and admin.
func TestFirstLogin_IsNeverToldThatItsPasswordIsWrong(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		file := filepath.Join(t.TempDir(), "password")
		if err := os.WriteFile(file, []byte("the first password"), 0o600); err != nil {
			t.Fatal(err)
		}
		c := cluster.Start(t, 1, func(o *server.Options) {
			o.AuthAdminPasswordFile = file
			o.AdjustRaft = func(r *raftnode.Options) {
				r.BeforeWrite = func(context.Context, uint64) error { time.Sleep(time.Second); return nil }
			}
		})
		m := c.Members()[0]
		for _, from := range []string{stranger, "User-Agent: on the node's machine"} {
			m.Stop()
			m.Wipe()
			m.Start()
			c.Until("admin logs in", func() bool {
				answer, err := m.Call(http.MethodPost, "/api/v1/login", `{"user": "admin", "password": "the first password"}`,
					"Content-Type: application/json", from)
				var login apiv1.Token
				_ = json.Unmarshal([]byte(answer.Body), &login)
				if err != nil || login.Token == "" && answer.Status != http.StatusServiceUnavailable {
					t.Fatalf("%s: %d %s %v", from, answer.Status, answer.Body, err)
				}
				return login.Token != ""
			})
		}
	})
}

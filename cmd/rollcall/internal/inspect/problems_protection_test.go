package inspect_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/server"
)

// A protection of listeners alone may have been on for months, so it must not fail a monitor after an upgrade.
func TestProblems_ShowEmptyClusterProtectionAndItsEnd(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		for level, code := range map[uint32]int{command.LevelHeldReads - 1: 0, command.LevelHeldReads: cli.ExitDiffers} {
			c := cluster.Start(t, 1, func(o *server.Options) { o.MaxFeatureLevel = level })
			m := c.Leader()
			c.Until("configurations", func() bool { return m.Node.State().Configs() != nil })
			s := clitest.New(t, commands)
			t.Setenv(cli.EnvName("addr"), m.HTTP)
			shows := func(line string, code int, text string) {
				t.Helper()
				if r := s.Exec(line); r.Code != code || !strings.Contains(r.Stdout+r.Stderr, text) {
					t.Errorf("level %d, %s: %+v, want %d and %q", level, line, r, code, text)
				}
			}
			grpcclient.Dial(t, m.Node.GRPC().Addr().String()).ListenConfigs(grpcclient.Config{Group: "G", DataID: "db"}.Holding("last copy"))
			shows("problems", code, "rollcall configs hold --release")
			shows("problems --kind protection -o json", code, `"protection"`)
			shows("problems --kind down", 0, "No problems found")
			if got, err := m.Call(http.MethodDelete, "/api/v1/configs/hold", ""); err != nil || got.Status != http.StatusOK {
				t.Fatalf("the release: %+v, %v", got, err)
			}
			shows("problems", 0, "No problems found")
		}
	})
}

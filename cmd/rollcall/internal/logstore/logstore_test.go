package logstore

import (
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/server"
)

func TestConvert_NodeStartsOnEitherStore(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		var line string
		c := cluster.Start(t, 1, func(o *server.Options) { line = "store convert " + o.DataDir + " " })
		s := clitest.New(t, func() []*cobra.Command { return []*cobra.Command{Command()} })
		s.Fails(line+"rocks", cli.ExitUsage, `"rocks": must be wal or bolt`)
		s.Fails("store convert $DIR wal", cli.ExitFailure, "not the data directory")
		s.Fails(line+"bolt", cli.ExitFailure, "stop the node first")
		for _, step := range []struct{ to, want string }{
			{"bolt", "from wal to bolt"}, {"bolt", "already uses bolt"}, {"wal", "from bolt to wal"},
		} {
			c.Members()[0].Stop()
			if out := s.Must(line + step.to); !strings.Contains(out, step.want) {
				t.Errorf("printed %q, want %q", out, step.want)
			}
			c.Members()[0].Start()
			c.WaitReady()
		}
	})
}

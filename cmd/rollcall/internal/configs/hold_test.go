package configs

import (
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/test/cluster"
	"github.com/rollcall-io/rollcall/test/grpcclient"
)

func TestHold_NamesTheCopiesAndAsksBeforeItReleases(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		m := cluster.Start(t, 1, nil).Leader()
		s := clitest.New(t, func() []*cobra.Command { return []*cobra.Command{Command()} })
		t.Setenv("ROLLCALL_ADDR", m.HTTP)
		shows := func(want string) {
			t.Helper()
			if got := s.Must("configs hold"); !strings.Contains(got, want) {
				t.Errorf("it shows %q, want %q", got, want)
			}
		}
		shows("protection is off")
		app, db := grpcclient.Dial(t, m.Node.GRPC().Addr().String()), grpcclient.Config{Group: "shop", DataID: "db"}
		app.ListenConfigs(db.Holding("last copy"))
		s.Fails("configs hold --release", cli.ExitFailure, "public/shop/db")
		shows("public/shop/db  10.1.2.3") // the address that the client claims
		s.Must("configs hold --release --yes")
		if got := app.ConfigChanged(); got != db {
			t.Errorf("the client is told of %v", got)
		}
		shows("protection is off")
	})
}

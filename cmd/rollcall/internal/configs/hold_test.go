package configs

import (
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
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

func TestHold_NamesRefusedListenersAndStopsTheRelease(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		m := startWithAccounts(t, false)
		s := importing(t, m.HTTP)
		t.Setenv("ROLLCALL_USER", "admin")
		t.Setenv("ROLLCALL_PASSWORD", "password")
		listen := grpcclient.Object{"listen": true,
			"configListenContexts": []grpcclient.Object{grpcclient.Config{Group: "shop", DataID: "db"}.Holding("last copy")}}
		grpcclient.Dial(t, m.Node.GRPC().Addr().String()).Call("ConfigBatchListenRequest", listen)

		s.prints("configs hold", 0, "protection is on", "public/shop/db", "are refused", "10.1.2.3")
		s.prints("configs hold --release --yes", cli.ExitDiffers, "Stop refused-client", "10.1.2.3", "--allow refused-client")
		s.prints("configs hold", 0, "protection is on")
		s.Must("configs hold --release --yes --allow refused-client")
		s.prints("configs hold", 0, "protection is off")
	})
}

func TestHold_EndsWithAnImportOfAllThatListenersHave(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		m := cluster.Start(t, 1, nil).Leader()
		s := importing(t, m.HTTP)
		grpcclient.Dial(t, m.Node.GRPC().Addr().String()).ListenConfigs(grpcclient.Config{Group: "G", DataID: "db"}.Holding("last copy"))
		s.prints("configs import - --yes", 0, "protection stays on", "such as public/G/db")
		s.Stdin = pack("G/db", "1")
		s.prints("configs import - --yes --keep-hold", 0, "protection stays on", "--keep-hold")
		s.Stdin = pack("G/db", "1")
		s.prints("configs import - --yes", 0, "as usual")
		s.prints("configs hold", 0, "protection is off")
	})
}

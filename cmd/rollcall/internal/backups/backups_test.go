package backups

import (
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/server"
)

func commands() []*cobra.Command { return []*cobra.Command{Command()} }

func TestBackup_SaveInspectRestoreAndUndo(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		m := cluster.Start(t, 1, nil).Members()[0]
		s := clitest.New(t, commands)
		t.Setenv("ROLLCALL_ADDR", m.HTTP)
		t.Setenv("ROLLCALL_TIMEOUT", "1m")
		s.Replace(m.Node.State().ClusterID(), "CLUSTER-ID")
		s.Mask(`[0-9a-f]{32}`, "DIGEST")
		s.Mask(`[0-9.]+ (Ki)?B\b`, "SIZE")
		s.Mask(`(ytes": )\d+`, "${1}N")
		m.Must(t, "PUT", "/operator/switches", "entry=check&value=false")
		m.MustRegister("orders", "10.0.0.1", 80, "ephemeral=false")
		s.Run("backup save $DIR/a", "backup save $DIR", "backup verify $DIR/a")
		s.Show("backup inspect $DIR/a --services")

		m.MustRegister("billing", "10.0.0.2", 80, "ephemeral=false")
		s.Run("backup save $DIR/a") // unconfirmed: the restore below finds the first backup
		for _, s.Stdin = range []string{"n\n", "y\n"} {
			s.Run("backup restore $DIR/a --undo-file $DIR/undo", "backup verify --live $DIR/a")
		}
		s.Run("backup restore $DIR/undo --yes --undo-file $DIR/undo")
		s.Golden("backup")
		s.Fails("backup restore $DIR/a --yes --undo-file $DIR/a&b --addr "+m.HTTP, 0, "/a&b' --addr="+m.HTTP)

		s.Must("backup restore $DIR/undo --yes --undo-file $DIR/redo")
		s.Fails("backup restore $DIR/a --yes --undo-file $DIR/no/such", cli.ExitFailure, "nothing was restored")
		if err := os.Truncate(filepath.Join(s.Dir, "a"), 300); err != nil {
			t.Fatal(err)
		}
		s.Fails("backup restore $DIR/a --yes", cli.ExitFailure, "damaged or incomplete")
		if hosts, err := m.List("billing"); len(hosts) != 1 {
			t.Errorf("billing after the undo: %v, %v", hosts, err)
		}
	})
}

func TestSave_BadDownloadKeepsTheOldFile(t *testing.T) {
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		io.WriteString(w, "<html>please log in</html>")
	}))
	defer proxy.Close()
	s := clitest.New(t, commands)
	path := filepath.Join(s.Dir, "a")
	if err := os.WriteFile(path, []byte("yesterday"), 0o600); err != nil {
		t.Fatal(err)
	}
	s.Fails("backup save $DIR/a --yes --timeout 1m --addr "+proxy.URL, cli.ExitFailure, "not a rollcall backup")
	files, _ := filepath.Glob(path + "*")
	if text, _ := os.ReadFile(path); string(text) != "yesterday" || len(files) != 1 {
		t.Errorf("the file holds %q; there are %v", text, files)
	}
}

func TestSave_KeepsTheOldFileWhileTheClusterWaitsForItsData(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		m := cluster.Start(t, 1, func(o *server.Options) { o.AwaitConfigImport = true }).Members()[0]
		s := clitest.New(t, commands)
		t.Setenv("ROLLCALL_ADDR", m.HTTP)
		path := filepath.Join(s.Dir, "nightly")
		if err := os.WriteFile(path, []byte("yesterday"), 0o600); err != nil {
			t.Fatal(err)
		}
		s.Fails("backup save $DIR/nightly --yes", cli.ExitFailure, "waits for a restore")
		if text, _ := os.ReadFile(path); string(text) != "yesterday" {
			t.Errorf("the file holds %.40q", text)
		}
		s.Must("backup save $DIR/another")
	})
}

// Protection of listeners alone may have been on for months in a healthy cluster that 1.4.0 has run.
func TestSave_ReplacesTheOldFileWhileOnlyListenersAreProtected(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		m := cluster.Start(t, 1, func(o *server.Options) { o.MaxFeatureLevel = 24 }).Members()[0]
		if _, err := m.Node.Raft().Propose(t.Context(), config.HoldChange{}); err != nil {
			t.Fatal(err)
		}
		s := clitest.New(t, commands)
		t.Setenv("ROLLCALL_ADDR", m.HTTP)
		if status, err := m.Call(http.MethodGet, "/api/v1/status", ""); err != nil || !strings.Contains(status.Body, `"protection":"listeners"`) {
			t.Fatal(status, err)
		}
		s.Must("backup save $DIR/nightly")
		s.Must("backup save $DIR/nightly --yes")
	})
}

func TestSave_RefusesAPlainBackupUnderAnEncryptedOnesName(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s := clitest.New(t, commands)
		t.Setenv("ROLLCALL_ADDR", cluster.Start(t, 1, nil).Members()[0].HTTP)
		s.Fails("backup save $DIR/monday.rcbak.age", cli.ExitUsage, "would not be encrypted")
		if files, _ := filepath.Glob(filepath.Join(s.Dir, "monday*")); len(files) > 0 {
			t.Errorf("there are %v", files)
		}
	})
}

func TestRestore_NamesWhatItRevivesOrKeepsTheAccounts(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		m := cluster.Start(t, 1, nil).Members()[0]
		s := clitest.New(t, commands)
		t.Setenv("ROLLCALL_ADDR", m.HTTP)
		t.Setenv("ROLLCALL_TIMEOUT", "1m")
		commit := func(c command.Command) {
			if _, err := m.Node.Raft().Propose(t.Context(), c); err != nil {
				t.Fatal(err)
			}
		}
		hash := "$2a$04$" + strings.Repeat("a", 53)
		commit(command.UserCreate{User: account.User{Name: "mallory", Hash: hash}})
		s.Must("backup save $DIR/a")
		commit(command.UserDelete{Name: "mallory"})

		s.Fails("backup restore $DIR/a --yes --undo-file $DIR/1", 0, "the cluster kept its accounts")
		s.Fails("backup restore $DIR/a --yes --undo-file $DIR/again", 0, "the backup's accounts differ")
		if _, found := m.Node.State().Accounts().User("mallory"); found {
			t.Error("a deleted user is back")
		}
		s.Fails("backup verify --live $DIR/a", 0, "the backup's accounts differ")
		s.Fails("backup restore $DIR/a --yes --undo-file $DIR/2 --keep-accounts=false", 0, "user  mallory")
	})
}

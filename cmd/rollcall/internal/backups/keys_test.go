//lint:file-ignore SA1019 users have X25519 keys, which age has deprecated

package backups

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"filippo.io/age"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

// newKey writes an identity file and returns its recipient.
func newKey(t *testing.T, path string) string {
	id, err := age.GenerateX25519Identity()
	if err == nil {
		err = os.WriteFile(path, []byte(id.String()+"\n"), 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
	return id.Recipient().String()
}

func TestBackup_EncryptedLeavesNoPlainText(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		m := cluster.Start(t, 1, nil).Members()[0]
		s := clitest.New(t, commands)
		t.Setenv("ROLLCALL_ADDR", m.HTTP)
		t.Setenv("ROLLCALL_TIMEOUT", "1m")
		mine, other := newKey(t, filepath.Join(s.Dir, "mine")), newKey(t, filepath.Join(s.Dir, "other"))
		t.Chdir(t.TempDir())
		m.MustRegister("orders", "127.0.0.1", 80, cluster.Lasting)
		s.Must("backup save a -r " + mine)
		piped := s.Must("backup save - -r " + mine + "," + other)
		m.MustRegister("billing", "127.0.0.2", 80, cluster.Lasting)

		s.Fails("backup save b -r age1typo", cli.ExitUsage, "--recipient: value 1 is not one valid")
		s.Fails("backup save b --recipient=", cli.ExitUsage, "is empty")
		s.Fails("backup save b --recipients-file=", cli.ExitUsage, "is empty")
		s.Fails("backup restore a --yes", cli.ExitUsage, "is encrypted")
		s.Fails("backup restore a --yes -i $DIR/other", cli.ExitFailure, "encrypted to other recipients")
		s.Stdin = piped[:len(piped)-1]
		s.Fails("backup restore - --yes -i $DIR/mine", cli.ExitFailure, "damaged or incomplete")
		s.Stdin = piped
		s.Fails("backup restore - --yes --exact -i $DIR/other", cli.ExitOK, ".rcbak.age --exact --keep-accounts=false --identity")
		if hosts, err := m.List("billing"); len(hosts) != 0 {
			t.Errorf("billing after the restore: %v, %v", hosts, err)
		}

		files, _ := filepath.Glob("*")
		if len(files) != 2 {
			t.Fatalf("want the backup and one undo file, got %v", files)
		}
		if out := s.Must("backup inspect --services -i $DIR/other " + files[1]); !strings.Contains(out, "billing") || !strings.Contains(out, "encrypted") {
			t.Errorf("the undo file: %s", out)
		}
		s.Stdin = s.Must("backup restore a --yes -i $DIR/mine --undo-file - -r " + other)
		s.Fails("backup verify - -i $DIR/mine", cli.ExitFailure, "encrypted to other recipients")
		s.Stdin = s.Must("backup save -")
		s.Fails("backup verify - -i $DIR/mine", cli.ExitOK, "is not encrypted")
	})
}

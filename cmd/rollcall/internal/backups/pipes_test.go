//go:build unix

package backups

import (
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
)

func TestBackup_GoesThroughPipes(t *testing.T) {
	m := cluster.Start(t, 1, nil).Members()[0]
	s := clitest.New(t, commands)
	t.Setenv("ROLLCALL_ADDR", m.HTTP)
	t.Setenv("ROLLCALL_TIMEOUT", "1m")
	m.MustRegister("orders", "127.0.0.1", 80, cluster.Lasting)
	backup := s.Must("backup save - -o json")
	m.MustRegister("billing", "127.0.0.2", 80, cluster.Lasting)

	for line, want := range map[string]string{"backup verify -": "intact: 1 instance", "backup inspect - --services": "orders"} {
		if s.Stdin = backup; !strings.Contains(s.Must(line), want) {
			t.Errorf("%s does not print %q", line, want)
		}
	}
	s.Stdin = backup
	s.Fails("backup restore - --undo-file $DIR/undo", cli.ExitUsage, "--yes")
	s.Stdin = backup
	undo := s.Must("backup restore - --yes --exact --undo-file -")
	if hosts, err := m.List("billing"); len(hosts) != 0 {
		t.Errorf("billing after the restore: %v, %v", hosts, err)
	}
	if s.Stdin = undo; !strings.Contains(s.Must("backup verify -"), "intact: 2 instances") {
		t.Error("the standard output of the restore is not the state before it")
	}
	s.Stdin = backup[:len(backup)-1]
	s.Fails("backup verify -", cli.ExitFailure, "damaged or incomplete")

	if err := syscall.Mkfifo(filepath.Join(s.Dir, "pipe"), 0o600); err != nil {
		t.Fatal(err)
	}
	s.Stdin = ""
	saving := s.Start("backup save $DIR/pipe")
	if out := s.Must("backup verify $DIR/pipe"); !strings.Contains(out, "intact") || saving.Wait().Code != cli.ExitOK {
		t.Errorf("through a named pipe: %s", out)
	}
	if _, err := os.Stat("-"); err == nil {
		t.Error("a file named - was written")
	}
}

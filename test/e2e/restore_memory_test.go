package e2e

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/nodes"
)

// largeBackup saves a small file that holds 48 MiB of configurations.
func largeBackup(t *testing.T) (file string) {
	c := nodes.Start(t, binary, 1)
	content, file := filepath.Join(c.Root(), "content"), filepath.Join(c.Root(), "large.rcbak")
	if err := os.WriteFile(content, []byte(strings.Repeat("x", 2<<20)), 0o600); err != nil {
		t.Fatal(err)
	}
	for i := range 24 {
		exits(t, c, c.Leader(), 0, "", "configs", "set", fmt.Sprint("large", i), "-f", content)
	}
	exits(t, c, c.Leader(), 0, "", "backup", "save", file)
	c.Leader().Kill()
	return file
}

func exits(t *testing.T, c *nodes.Cluster, via *nodes.Node, want int, says string, args ...string) {
	t.Helper()
	if code, out := c.Run(time.Minute, append(args, "--addr", via.HTTP)...); code != want || !strings.Contains(out, says) {
		t.Fatalf("%v through %s: exit %d, want %d and %q:\n%.2000s", args, via.ID, code, want, says, out)
	}
}

func TestRestore_ThatDoesNotFitOneMemberIsRefused(t *testing.T) {
	file := largeBackup(t)
	c := nodes.New(t, binary, 3)
	roomy, small := c.Nodes()[0], c.Nodes()[2]
	// GOMEMLIMIT kills nobody, so the operator can insist below.
	small.Command = []string{filepath.Join(c.Root(), "small"), "--grpc-addr", "127.0.0.1:0"}
	if err := os.WriteFile(small.Command[0], fmt.Appendf(nil, "#!/bin/sh\nGOMEMLIMIT=64MiB exec '%s' \"$@\"\n", binary), 0o700); err != nil {
		t.Fatal(err)
	}
	for _, n := range c.Nodes() {
		n.Start()
	}
	c.WaitReady(c.Nodes()...)
	for _, n := range c.Nodes() {
		c.Until("the feature level on "+n.ID, func() bool { code, _ := c.Run(time.Minute, "configs", "--addr", n.HTTP); return code == 0 })
	}
	t.Chdir(c.Root()) // for the undo files
	restore := []string{"backup", "restore", file, "--yes"}

	const refused, notFound = 1, 3
	exits(t, c, roomy, refused, "new state 51 MiB), but member n3 has room for 38 MiB", restore...)
	content, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	if a, err := small.Restore(t.Context(), string(content)); a.Status != http.StatusConflict || !strings.Contains(a.Body, "--ignore-memory") {
		t.Errorf("through the API: %+v, %v", a, err)
	}
	for _, n := range c.Nodes() {
		exits(t, c, n, notFound, "", "configs", "get", "large0")
		if strings.Contains(n.Log(), "writing the backup to the log") {
			t.Errorf("%s has staged the backup", n.ID)
		}
	}

	exits(t, c, roomy, 0, ".rcbak --keep-accounts=false --ignore-memory", append(restore, "--ignore-memory")...)
	exits(t, c, roomy, 0, "xxx", "configs", "get", "large0")
}

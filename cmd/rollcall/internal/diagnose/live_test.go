package diagnose

import (
	"archive/zip"
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/inspect"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/traffic"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"
	"github.com/rollcall-io/rollcall/raftnode/store"
	"github.com/rollcall-io/rollcall/server"
)

func TestCommands(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		var skew atomic.Int64
		var secretOfN3 string
		addrs := map[string][2]string{}
		for i, id := range []string{"n1", "n2", "n3"} {
			addrs[id] = [2]string{fmt.Sprint("127.0.0.1:", 8848+i), fmt.Sprint("127.0.0.1:", 9848+i)} // on the virtual network
		}
		tweak := func(o *server.Options) {
			o.HTTPAddr, o.GRPCAddr = addrs[o.NodeID][0], addrs[o.NodeID][1]
			if o.NodeID == "n3" {
				o.ClusterSecretFile = cmp.Or(secretOfN3, o.ClusterSecretFile)
				o.WallClock = func() time.Time { return time.Now().Add(time.Duration(skew.Load())) }
			}
		}
		s, c := clitest.Live(t, Commands, tweak)
		healthy(s)
		debugBundle(s)

		skew.Store(int64(time.Minute))
		s.Until("doctor", matches(`clocks +- +warn +n3 is \w+ ahead of n[12]`))
		s.Until("doctor", matches(`round trips +n1 +ok +n2 [\d.]+ms, n3 [\d.]+ms`))

		secretOfN3 = filepath.Join(s.Dir, "secret")
		if err := os.WriteFile(secretOfN3, []byte("the secret of another cluster"), 0o600); err != nil {
			s.T.Fatal(err)
		}
		c.Members()[2].Stop()
		c.Members()[2].Start()
		s.Until("doctor", matches(`handshake +n1 +FAIL .*cluster secret`))
		s.Until("doctor --addr "+c.Members()[2].HTTP, matches(`handshake +n3 +FAIL .*cluster secret`))

		s.LoseQuorum(c)
		s.Fails("status", cli.ExitFailure, "no leader is known")
		s.Fails("verify", cli.ExitFailure, "members could not be compared")
		s.Fails("doctor", cli.ExitFailure, "checks failed")
		s.Until("doctor", clitest.Prints("start n2, open its peer port"))
		s.Must("debug $DIR/alone.zip")
		watch := s.Start("status --watch")
		watch.Await("PROBLEM: no leader is known")
		if r := watch.Interrupt(); r.Code != cli.ExitOK {
			s.T.Errorf("Ctrl-C must end a watch without an error: %+v", r)
		}
	})
}

func matches(pattern string) func(clitest.Result) bool {
	return func(r clitest.Result) bool { return regexp.MustCompile(pattern).MatchString(r.Stdout) }
}

// healthy records the reports of a healthy cluster, without what depends on the machine.
func healthy(s *clitest.Shell) {
	s.Mask(`[0-9a-f]{32}`, "<digest>")
	s.Mask(`yes +\d+ +\d+ +\d+ `, "yes  <n>  <n>  <n> ")
	s.Mask(`("(lagMs|freeDiskBytes|compensatedMs|snapshot)": )\d+`, "${1}<n>")
	s.Mask(` and \d+`, " and <port>")
	s.Mask(`(?m)^((round trips|fsync|disk|open files|state budget|(?:request|subscription) memory) +n\d).*`, "${1}  <result>  <detail>")
	s.Mask(`(?s)\nWhat to do:.*`, "")
	s.Mask(`("check": "(round trips|fsync|disk|open files|state budget|(?:request|subscription) memory)",\s+"node": "n\d",)[^}]*`, "${1} <result>\n  ")
	s.Mask(`(?s)(\n *"members": \[).*?\]`, "${1}<members>]") // in the order of joining, and as last heard
	for _, line := range []string{"status", "status -o json", "verify", "verify -o json", "doctor", "doctor -o json"} {
		s.Record(line, s.Until(line, clitest.Succeeds))
	}
	s.Golden("healthy")
}

func debugBundle(s *clitest.Shell) {
	var contents strings.Builder
	s.Run("debug $DIR/b.zip -o json")
	s.Mask(`\d+ files`, "<n> files")
	s.Record("debug $DIR/c.zip", clitest.Result{Stdout: s.Must("debug $DIR/c.zip")})
	s.Golden("debug")
	s.Fails("debug $DIR/b.zip", cli.ExitFailure, "name another file")

	archive, err := zip.OpenReader(filepath.Join(s.Dir, "b.zip"))
	if err != nil {
		s.T.Fatal(err)
	}
	defer archive.Close()
	for _, f := range archive.File {
		text, err := fs.ReadFile(archive, f.Name)
		if err != nil {
			s.T.Fatal(err)
		}
		contents.Write(text)
	}
	for text, want := range map[string]bool{
		"cluster_secret_file": true, "rollcall_store_seconds": true, "goroutine profile": true,
		"a secret for tests only": false, " in 0 appends": false,
	} {
		if strings.Contains(contents.String(), text) != want {
			s.T.Errorf("the bundle holds %q: %v, want %v", text, !want, want)
		}
	}
}

func TestVerify_NamesTheMemberAndTheServiceThatDiffer(t *testing.T) {
	commands := func() []*cobra.Command { return slices.Concat(Commands(), inspect.Commands(), traffic.Commands()) }
	memnet.Test(t, func(t *testing.T) {
		s, c := clitest.Live(t, commands, nil)
		s.Must("services set intact")
		s.Must("services set forged -m state=genuine")
		s.Until("verify", clitest.Succeeds)
		n3 := c.Members()[2]
		n3.Stop()
		if err := rewriteLog(n3.Dir, "genuine", "altered"); err != nil {
			s.T.Fatal(err)
		}
		n3.Start()

		s.Mask(`[0-9a-f]{32}`, "<digest>")
		s.Record("verify", s.Until("verify", matches(`(?s)ok.*ok.*DIFFERS.*forged`)))
		s.Golden("differs")
	})
}

// rewriteLog replaces a text with one of the same length in the log of a stopped node.
// It removes the snapshot taken at the stop, so that the node replays the log.
func rewriteLog(dir, from, to string) error {
	if err := os.RemoveAll(filepath.Join(dir, "snapshots")); err != nil {
		return err
	}
	st, err := store.Open(store.Options{
		Dir: dir, Retain: 2, CacheEntries: 1, LockTimeout: wait.Patience, Log: hclog.NewNullLogger(),
		Fatal: func(error) {},
	})
	if err != nil {
		return err
	}
	last, err := st.Log.LastIndex()
	var entries []*raft.Log
	for index := uint64(1); index <= last && err == nil; index++ {
		entry := &raft.Log{}
		err = st.Log.GetLog(index, entry)
		entry.Data = bytes.ReplaceAll(entry.Data, []byte(from), []byte(to))
		entry.Extensions = nil // the checksum, which the store computes anew
		entries = append(entries, entry)
	}
	return errors.Join(err, st.Log.DeleteRange(1, last), st.Log.StoreLogs(entries), st.Close())
}

package members

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

// until records the first result of a line that has text in it: on a stalled machine a healthy
// member can miss one survey.
func until(s *clitest.Shell, line, text string) {
	s.T.Helper()
	s.Record(line, s.Until(line, func(r clitest.Result) bool { return strings.Contains(r.Stdout+r.Stderr, text) }))
}

// once records a change that cannot be repeated. It masks the cost, which depends on one survey.
func once(s *clitest.Shell, line, stdin string) {
	s.T.Helper()
	s.Stdin = stdin
	r, cost := s.Exec(line), regexp.MustCompile(` \(can lose .*|: can lose .*`)
	r.Stdout, r.Stderr = cost.ReplaceAllString(r.Stdout, " <cost>"), cost.ReplaceAllString(r.Stderr, ": <cost>")
	s.Record(line, r)
}

func TestMembers_Golden(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s, c := clitest.Live(t, Commands, nil)
		s.Mask(`(test +|"lag": )\d+ ?`, "${1}<n> ")
		s.Mask(`<n> ,`, "<n>,")
		until(s, "members", "3 of 3")
		until(s, "members -o json", `"canLose": 1`)
		until(s, "members remove n3 --dry-run", "1 more now, 0 after")
		until(s, "members demote n3 --dry-run -o json", "1 more now, 0 after")
		s.Run("members remove n9")
		once(s, "members demote n3 --force", "n3\n")
		until(s, "members promote n3 --dry-run", "0 more now, 1 after")
		s.Until("members promote n3", clitest.Prints("n3 votes"))

		c.Members()[2].Stop()
		until(s, "members remove n2", "(unhealthy: n3)")
		once(s, "members remove n2 --force", "yes\n")
		until(s, "members remove n3 --reason broken", "is removed")
		until(s, "members", "2 of 2")
		s.Until("__complete members allow n", clitest.Prints("n3\n"))
		s.Run("members promote n3", "members allow n3")

		until(s, "members transfer-leader --to n2", "n2 leads")
		s.LoseQuorum(c)
		s.Until("members", clitest.Prints("0 of 2 voters healthy, 2 needed: no quorum"))
		s.NeedLeader("members remove n2", "members allow n3", "members promote n2", "members demote n2",
			"members transfer-leader")
		recoverFrom(s, c.Members()[0])
		s.Golden("members")
	})
}

func recoverFrom(s *clitest.Shell, survivor *cluster.Member) {
	survivor.Stop()
	if err := os.CopyFS(filepath.Join(s.Dir, "n1"), os.DirFS(survivor.Dir)); err != nil {
		s.T.Fatal(err)
	}
	s.Mask(`[0-9a-f]{32}`, "<new cluster>")
	s.Fails("members recover", cli.ExitUsage, "--data-dir")
	s.Run("members recover --data-dir $DIR/typo", "members recover --data-dir $DIR/n1")
	s.Show("members recover --data-dir $DIR/n1 --dry-run")
	once(s, "members recover --data-dir $DIR/n1", "n1\n")
}

func TestMembers_SaysWhyNoClusterHasFormed(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s, c := clitest.Live(t, Commands, nil)
		for _, m := range c.Members() {
			m.Stop()
			m.Wipe()
		}
		n1 := c.Members()[0]
		n1.Start()
		if r := s.Exec("members --addr " + n1.HTTP); !strings.Contains(r.Stderr, "1 of 3 nodes reached") {
			t.Errorf("members does not name the cause: %+v", r)
		}
	})
}

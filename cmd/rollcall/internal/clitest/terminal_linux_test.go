package clitest_test

import (
	"fmt"
	"io"
	"os"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

// atTerminal runs a line whose standard input and error are a terminal, and returns what that shows.
func (s *site) atTerminal(line, typed string) (code int, shown string) {
	must := func(err error) {
		s.T.Helper()
		if err != nil {
			s.T.Fatal(err)
		}
	}
	screen, err := os.OpenFile("/dev/ptmx", os.O_RDWR|unix.O_NOCTTY, 0)
	must(err)
	defer screen.Close()
	must(unix.IoctlSetPointerInt(int(screen.Fd()), unix.TIOCSPTLCK, 0))
	number, err := unix.IoctlGetInt(int(screen.Fd()), unix.TIOCGPTN)
	must(err)
	terminal, err := os.OpenFile(fmt.Sprint("/dev/pts/", number), os.O_RDWR|unix.O_NOCTTY, 0)
	must(err)
	_, err = screen.WriteString(typed + "\x04") // ends the input, so that a further question gets no answer
	must(err)

	root := cli.NewRoot(allCommands()...)
	root.SetIn(terminal)
	code = cli.Execute(s.T.Context(), root, strings.Fields(line), io.Discard, terminal)
	must(terminal.Close())
	text, _ := io.ReadAll(screen) // a closed terminal ends with an error
	return code, string(text)
}

func TestHarm_ATerminalAsksFirst(t *testing.T) {
	const twice = otherPassword + "\n" + otherPassword + "\n"
	for _, c := range []struct{ line, passwords, consent, flag string }{
		{line: "accounts password shop", passwords: twice, consent: "y\n"},
		{line: "accounts password shop", passwords: twice, flag: " --yes"},
		{line: "accounts unbind shop shop", flag: " --yes"},
		{line: "accounts revoke shop prod:*:* rw", flag: " --yes"},
		{line: "switches set pushEnabled false", flag: " --yes"},
		{line: "import nacos.sql --accounts --take user/shop", flag: " --yes"},
	} {
		t.Run(c.line+c.flag, func(t *testing.T) {
			t.Chdir(t.TempDir())
			memnet.Test(t, func(t *testing.T) {
				s := openSite(t, 1, nil)
				writeDump(s)
				state := s.cluster.Members()[0].Node.State()
				accounts := state.Accounts()
				switches := state.Switches()
				unchanged := func() bool { return state.Accounts() == accounts && state.Switches() == switches }

				code, shown := s.atTerminal(c.line, c.passwords+"n\n")
				beforeQuestion, _, asked := strings.Cut(shown, "[y/N]")
				warnsFirst := asked && strings.Contains(beforeQuestion, "Warning: ")
				if code != cli.ExitFailure || !warnsFirst || !unchanged() {
					t.Fatalf("after a no, it ended with %d: %s", code, shown)
				}
				code, shown = s.atTerminal(c.line+c.flag, c.passwords+c.consent)
				if code != cli.ExitOK || !strings.Contains(shown, "Warning: ") || unchanged() {
					t.Fatalf("with consent, it ended with %d: %s", code, shown)
				}
			})
		})
	}
}

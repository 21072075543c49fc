package diagnose

import (
	"path/filepath"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

func TestDiagnosis_DoesNotWaitForANodeThatIsNotReady(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s, c := clitest.Live(t, Commands, nil)
		for _, m := range c.Members() {
			m.Stop()
			m.Wipe()
		}
		n1 := c.Members()[0]
		n1.Start()
		t.Setenv(cli.EnvName("addr"), n1.HTTP)

		archive := filepath.Join(t.TempDir(), "debug.zip")
		for _, command := range []struct {
			line   string
			code   int
			prints string
		}{
			{"status", cli.ExitFailure, `leader unknown`},
			{"doctor", cli.ExitFailure, `services +- +warn +not checked: .*node is not ready`},
			{"debug " + archive, cli.ExitOK, `Wrote `},
		} {
			began := time.Now() // virtual time
			result := s.Exec(command.line + " --timeout 1m")
			if took := time.Since(began); took > 30*time.Second {
				t.Errorf("%s took %s, so it waited for the node to become ready", command.line, took)
			}
			if result.Code != command.code || !matches(command.prints)(result) {
				t.Errorf("%s: %+v, want exit code %d and %q", command.line, result, command.code, command.prints)
			}
		}
	})
}

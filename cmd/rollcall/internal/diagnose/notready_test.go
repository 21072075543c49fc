package diagnose

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/server"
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

func TestDoctor_BelievesTheMajorityOverAFirstAddressThatCannotRejoin(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		wrongSecret := ""
		s, c := clitest.Live(t, Commands, func(o *server.Options) {
			if wrongSecret != "" {
				o.ClusterSecretFile = wrongSecret
			}
		})
		n1, n2, n3 := c.Members()[0], c.Members()[1], c.Members()[2]
		n1.Stop()
		wrongSecret = filepath.Join(t.TempDir(), "secret")
		if err := os.WriteFile(wrongSecret, []byte(strings.Repeat("x", server.MinSecret)), 0o600); err != nil {
			t.Fatal(err)
		}
		n1.Start()
		t.Setenv(cli.EnvName("addr"), n1.HTTP+","+n2.HTTP+","+n3.HTTP)
		s.Until("status --addr "+n2.HTTP, matches(`leader n[23]`))

		result := s.Exec("doctor")
		if result.Code != cli.ExitFailure || !matches(`(?s)n1 is not ready.*secret`)(result) {
			t.Errorf("doctor does not name the node and its secret: %+v", result)
		}
		if matches(`no leader is known|members recover|n[23] is DOWN`)(result) {
			t.Errorf("n2 and n3 have a leader, but doctor says:\n%s", result.Stdout)
		}

		// Without a better address, the view of n1 is all there is.
		n2.Stop()
		n3.Stop()
		if result := s.Exec("doctor"); !matches(`(?s)no leader is known.*members recover`)(result) {
			t.Errorf("the majority is lost, but doctor says: %+v", result)
		}
	})
}

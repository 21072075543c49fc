package traffic

import (
	"os"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/inspect"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

// lasting keeps an ephemeral instance healthy without beats for the length of a test.
const lasting = " -m preserved.heart.beat.timeout=600000 -m preserved.ip.delete.timeout=900000"

// commands include those that show the result of a change.
func commands() []*cobra.Command { return append(inspect.Commands(), Commands()...) }

func TestHostDrain(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s, _ := clitest.Live(t, commands, nil)
		drainingAnAddress(s)
	})
}

func drainingAnAddress(s *clitest.Shell) {
	for _, instance := range []string{"web 10.9.0.1:80 -n hosts", "web 10.9.0.2:80 -n hosts", "RPC@@cart 10.9.0.1:20880 -n hosts",
		"RPC@@cart 10.9.0.1:20881 -n hosts", "web 10.9.0.1:80 -n hosts2"} {
		s.Must("register " + instance + lasting)
	}
	expect := func(line string, code, disabled int, parts ...string) {
		s.T.Helper()
		r := s.Exec(line)
		for _, part := range parts {
			if r.Code != code || !strings.Contains(r.Stdout+r.Stderr, part) {
				s.T.Errorf("%s: want exit code %d and %q: %+v", line, code, part, r)
			}
		}
		if got := s.Must("instances -A --ip 10.9.0.1"); strings.Count(got, "disabled") != disabled {
			s.T.Errorf("%s: want %d disabled in\n%s", line, disabled, got)
		}
	}
	s.Must("set web 10.9.0.1 -n hosts --weight 5")
	expect("drain --ip 10.9.0.1 -n hosts", cli.ExitFailure, 0, "RPC@@cart in namespace hosts will have no available instance", "not confirmed")
	s.T.Setenv(cli.EnvNamespace, "hosts")
	expect("drain --ip 10.9.0.1 --yes --wait", cli.ExitUsage, 0, "namespace hosts2", "-A")
	expect("drain --ip 10.9.0.1 --yes -A", 0, 4, "hosts2")
	expect("undrain --ip 10.9.0.1", cli.ExitDiffers, 1, "still drained in namespace hosts2")
	expect("undrain --ip 10.9.0.1 -A", 0, 0, "drain ended")
	os.Unsetenv(cli.EnvNamespace)
	expect("drain --ip 10.9.0.1 --port 80 -n hosts", 0, 1, "Warning: the address also has instances in namespace hosts2", "web", "clean shutdown")
	expect("drain --ip 10.9.0.1 -n hosts --yes", 0, 3, "10.9.0.1:20880", "10.9.0.1:20881", "already drained")
	expect("drain --ip 10.9.0.1 -A --yes --for 1h", 0, 4, "hosts2", "after 1h", "already drained")
	s.Must("register web 10.9.0.1:80 -n hosts2 --disabled" + lasting)
	expect("drain --ip 10.9.0.1 -A --undo", cli.ExitDiffers, 1, "drain ended", "leaves 1 instance disabled")
	expect("drain web 10.9.0.1:80 -n hosts2 --undo", cli.ExitDiffers, 1, "still takes no traffic")
	expect("overrides -n hosts", 0, 1, "weight=5")
	expect("drain --ip 10.9.0.1 -n hosts --yes --reason "+strings.Repeat("x", 257), cli.ExitUsage, 1, "the limit is 256")
	expect("drain --ip 10.9.0.7 -n hosts", cli.ExitNotFound, 1, "no instance at 10.9.0.7")
	expect("drain --ip 10.9.0.7 -A --undo", cli.ExitNotFound, 1, "no instance at 10.9.0.7")
	for _, line := range []string{"drain", "drain web", "drain --ip= -A", "drain web 10.9.0.1 --ip 10.9.0.1", "drain web 10.9.0.1 -A"} {
		expect(line, cli.ExitUsage, 1, "--ip")
	}
}

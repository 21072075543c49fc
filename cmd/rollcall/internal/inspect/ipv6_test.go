package inspect_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

func TestCommands_FindAnInstanceThatRegisteredInBrackets(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s, c := clitest.Live(t, commands, nil)
		expect := func(line, want string) {
			s.T.Helper()
			if out := s.Must(line); !strings.Contains(out, want) || strings.Contains(out, "[[") {
				s.T.Errorf("%s: want %q in\n%s", line, want, out)
			}
		}
		c.Members()[0].Must(s.T, http.MethodPost, "/instance",
			"serviceName=six&ip=%5B::1%5D&port=80&metadata=preserved.heart.beat.timeout%3D600000,preserved.ip.delete.timeout%3D900000")
		c.Sync()
		expect("instances six", "[::1]:80")
		expect("instances six --ip ::1", "[::1]:80")
		expect("events six", "[::1]:80")
		for _, address := range []string{"[::1]:80", "[::1]", "::1"} {
			expect("drain six --yes "+address, "[::1]:80")
			expect("overrides", "[::1]:80")
			s.Must("drain six --undo " + address)
			expect("overrides -o json", "[]")
		}

		// The other spelling is another instance. The one that is spelled as the argument goes first.
		s.Must("register six [::1]:80" + lasting)
		s.Must("deregister six [::1]:80")
		expect("instances six -o json", `"ip": "[::1]"`)
		s.Must("deregister six [::1]:80")
		expect("instances six -o json", "[]")
	})
}

func TestCommands_FindAnAddressInAnySpelling(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		const long = "[fd00:0:0:0:0:0:0:5]"
		s, c := clitest.Live(t, commands, nil)
		c.Members()[0].Must(s.T, http.MethodPost, "/instance",
			"serviceName=spring&ip="+long+"&port=80&metadata=preserved.heart.beat.timeout%3D600000,preserved.ip.delete.timeout%3D900000")
		s.Must("register other [fd00::5]:80" + lasting)
		for _, step := range [][2]string{
			{"drain --ip fd00::5 --yes --wait", long},
			{"instances spring --health disabled", long},
			{"drain --ip FD00::5 --undo", long},
			{"overrides -o json", "[]"},
			{"instances --ip fd00::5", long},
			{"events --ip fd00::5", long},
			{"explain spring fd00::5", long},
			{"set spring [fd00::5]:80 --weight 2", long},
			{"set spring [fd00::5]:80 --clear", long},
			{"deregister spring [fd00::5]:80", long},
		} {
			c.Sync()
			if out := s.Must(step[0]); !strings.Contains(out, step[1]) {
				s.T.Errorf("%s: want %q in\n%s", step[0], step[1], out)
			}
		}
	})
}

package diagnose

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/server"
)

// withModes makes members of the form MODE/SETTING/STORED. Those up to 1.4.0 are "old-open" and "old-auth".
func withModes(members string) (d apiv1.Diagnostics) {
	for i, member := range strings.Fields(members) {
		n := apiv1.NodeDiagnostics{ID: fmt.Sprint("n", i+1), Auth: member == "old-auth"}
		if parts := strings.Split(member, "/"); len(parts) == 3 {
			n.AuthMode, n.AuthSetting, n.AuthStored = parts[0], parts[1], parts[2]
			n.Auth = n.AuthMode == "on"
		}
		if member == "silent" {
			d.Unreachable = append(d.Unreachable, n.ID)
			continue
		}
		d.Nodes = append(d.Nodes, n)
	}
	return d
}

func TestCheckAuthMode_JudgesTheModesInForce(t *testing.T) {
	for members, want := range map[string][]string{
		"remote//remote remote//remote":    nil,
		"on/on/on on/on/on":                nil,
		"off/off/off off/off/off":          nil,
		"off/off/remote":                   nil,
		"old-open off/off/":                nil,
		"old-auth on/on/":                  nil,
		"off/off/off off//off":             {"n2 warn the cluster is open", "write ROLLCALL_AUTH=false into the settings of n2"},
		"old-open off//":                   {"n2 warn the cluster is open"},
		"on//on on/on/on on//on":           {"n1,n3 warn the cluster has stored --auth", "write ROLLCALL_AUTH=true"},
		"remote/off/remote remote//remote": {"n1 warn --auth=false is set, but not in force, because it is missing on n2"},
		"on/off/on on//on on/on/on":        {"n1 warn", "missing on n2,n3"},
		"on/off/on silent":                 {"n1 warn", "no response from n2"},
		"off/off/on":                       {"n1 warn", "only because the client ports are on loopback"},
		"old-open old-auth":                {"n1 FAIL nobody needs a login, but on n2 everybody", "restart n1 with --auth as on n2"},
		"old-open remote//":                {"n1 FAIL", "on n2 only other machines", "restart it with ROLLCALL_AUTH=false"},
		"on/on/off off//off":               {"n2 FAIL only administration"},
	} {
		found := checkAuthMode(withModes(members))
		if len(found) != min(len(want), 1) {
			t.Errorf("%s: %+v", members, found)
		}
		says(t, members+fmt.Sprint(found), want...)
	}
}

func TestDoctor_NeedsNoLoginOnAnOpenCluster(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		clitest.FromElsewhere()
		s, _ := clitest.Live(t, Commands, clitest.WithAdmin(t, clitest.Open))
		time.Sleep(time.Second)
		report := s.Must("doctor")
		says(t, report, "login - warn not checked without an administrator's login")
		if strings.Count(report, "not checked") != 1 || strings.Contains(report, "earlier release") {
			t.Errorf("one line must say what is left out:\n%s", report)
		}
		s.Must("status")
		s.Must("verify")
		s.Fails("debug $DIR/report.zip", cli.ExitDenied, "Administration from another machine needs a login")

		t.Setenv(cli.EnvPassword, clitest.AdminPassword)
		report = s.Must("doctor --user admin")
		says(t, report, "settings - ok the members agree")
		if strings.Contains(report, "not checked") {
			t.Errorf("an administrator gets all checks:\n%s", report)
		}
	})
}

func TestDoctor_NeedsALoginFromElsewhereByDefault(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		clitest.FromElsewhere()
		s, _ := clitest.Live(t, Commands, nil)
		s.Fails("doctor", cli.ExitDenied, "Run rollcall login")
	})
}

func TestDoctor_AcceptsMembersThatFollowTheClusterWithoutTheSetting(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s, _ := clitest.Live(t, Commands, clitest.WithAdmin(t, func(o *server.Options) { o.Auth = o.NodeID == "n2" }))
		time.Sleep(time.Second)
		t.Setenv(cli.EnvPassword, clitest.AdminPassword)
		says(t, s.Must("doctor --user admin"), "write ROLLCALL_AUTH=true into the settings of n1,n3", "the members agree")
	})
}

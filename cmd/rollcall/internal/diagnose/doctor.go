package diagnose

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// The results of a check.
const (
	passed = "ok"
	warned = "warn"
	failed = "FAIL"
)

// finding is one line of the doctor's report.
type finding struct {
	Check  string `json:"check"`
	Node   string `json:"node,omitempty"`
	Result string `json:"result"`
	Detail string `json:"detail"`
	Advice string `json:"advice,omitempty"`
}

// notChecked is the detail of a check whose request has failed. It fits one row of the table.
func notChecked(err error) string {
	lines := strings.Split(err.Error(), "\n")
	if errors.Is(err, api.ErrUnavailable) && len(lines) > 1 {
		lines = lines[:len(lines)-1] // the last advises status or doctor itself
	}
	return "not checked: " + strings.Join(strings.Fields(strings.Join(lines, " ")), " ")
}

func newDoctor() *cobra.Command {
	return cli.Remote(&cobra.Command{
		Use:     "doctor",
		GroupID: cli.GroupCluster,
		Short:   "Check ports, secrets, clocks, disks, limits and versions, and say what to do",
		Long: `Check the setup of every member. Each member dials the advertised peer address of all
members and those in its --join, which tests ports, secrets and certificates. The settings
that must be equal are compared. This machine dials the members' client ports, and each
address in --addr as an SDK would: its port, and that port plus 1000. So to test the path
of an application, run this in its network and with its address.
Point --addr at a node that cannot join to learn why. The exit code is 1 if a check fails;
warnings do not count. From another machine, an open cluster needs a login only for
some checks, which doctor names.`,
		Example: "  rollcall doctor\n  rollcall doctor --addr n4 -o json",
	}, func(ctx context.Context, s *cli.Session, _ []string) error {
		s.API = s.API.As(apiv1.DoctorAgent)
		st, err := readStatus(ctx, s.API)
		if err != nil {
			return nameGRPCPort(ctx, s.API, err)
		}
		d, admin, err := readDiagnostics(ctx, s.API)
		if err != nil {
			return err
		}
		if !st.Ready {
			s.API.StopWaiting()
		}
		findings := slices.Concat(examine(st, d), checkAuthMode(d), checkCredentials(d.Nodes, time.Now()), checkFounding(d.Nodes),
			checkOldMembers(d.Nodes), checkNacosImage(d.Nodes), checkRecoveredVoters(st))
		if admin {
			findings = append(findings, checkAsAdmin(ctx, s, st, d)...)
		} else {
			findings = append(findings, withoutAdmin)
		}
		findings = slices.Concat(findings, checkLists(d.Nodes), checkConfigs(d.Nodes), checkServices(ctx, s.API), checkPorts(ctx, s.API, d.Nodes))
		findings = slices.Concat(findings, checkProxies(d.Nodes), checkWebhooks(ctx, s.API), checkSites(ctx, s, st.Links))
		findings = slices.Concat(findings, checkClients(ctx, s.API), checkAddresses(ctx, s.API))
		if err := s.Print(findings, func(t *output.Text) { renderFindings(t, findings) }); err != nil {
			return err
		}
		if bad := slices.DeleteFunc(findings, func(f finding) bool { return f.Result != failed }); len(bad) > 0 {
			return fmt.Errorf("%s failed", output.Count(len(bad), "check"))
		}
		return nil
	})
}

// readDiagnostics does without the details if they are refused, as an open cluster does to other machines. admin is then false.
func readDiagnostics(ctx context.Context, c *api.Client) (d apiv1.Diagnostics, admin bool, err error) {
	err = c.Do(ctx, survey("diagnostics", "details", "true"), &d)
	if !api.IsDenied(err) {
		return d, true, err
	}
	err = c.Do(ctx, survey("diagnostics"), &d)
	return d, false, err
}

// checkAsAdmin has the checks whose requests are administration.
func checkAsAdmin(ctx context.Context, s *cli.Session, st status, d apiv1.Diagnostics) []finding {
	nodes := d.Nodes
	return slices.Concat(checkTokens(nodes, time.Now()), checkSigningKey(ctx, s), compareSettings(nodes), checkBackups(nodes),
		checkSignIn(ctx, s.API, nodes), checkPermissions(ctx, s.API, st, nodes), checkPlainText(ctx, s.API, d))
}

// withoutAdmin stands in for checkAsAdmin.
var withoutAdmin = finding{"login", "", warned, "not checked without an administrator's login (rollcall login --user admin): " +
	"settings, backups, signing key, tokens, sign-in, permissions, and what each client lacks for --auth or --tls-required", ""}

func renderFindings(t *output.Text, findings []finding) {
	t.Row("CHECK", "NODE", "RESULT", "DETAIL")
	var advice []string
	for _, f := range findings {
		t.Row(f.Check, f.Node, f.Result, f.Detail)
		if line := f.Check + ": " + f.Advice; f.Advice != "" && !slices.Contains(advice, line) {
			advice = append(advice, line)
		}
	}
	if len(advice) > 0 {
		t.Line("")
		t.Line("What to do:")
	}
	for _, line := range advice {
		t.Line("  %s", line)
	}
}

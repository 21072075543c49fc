package admin

import (
	"encoding/json"
	"os"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/contexts"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/inspect"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/traffic"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/server"
)

func TestSettings(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s, c := clitest.Live(t, func() []*cobra.Command { return slices.Concat(Commands(), inspect.Commands(), traffic.Commands()) }, nil)
		s.Run("namespaces set prod --name Production", `namespaces set prod --description "Customer traffic" -o json`)
		s.Show("namespaces")
		s.Run("namespaces delete prod", "namespaces create test", "namespaces delete test -o json")
		s.Show("switches set pushEnabled false --yes --reason storm", "switches")
		s.Run("switches set pushEnabled maybe")
		s.Golden("settings")

		s.Mask(`"node": "n\d"`, `"node": "<node>"`)
		for _, line := range []string{"audit -q storm --limit 1", "audit -q storm --limit 1 -o json"} {
			s.Record(line, s.Until(line, func(r clitest.Result) bool {
				return clitest.Prints("storm")(r) && !strings.Contains(r.Stderr, "missing") // a stalled node causes a note
			}))
		}
		s.Golden("audit")
		searchingTheAuditLog(s)

		s.Mask(`\d+(\.\d+)? [KMGT]?i?B of \d+(\.\d+)? [KMGT]iB \(0%\)\. That is the budget of n\d`, "<size> of <budget>. That is the budget of <node>")
		s.Run("quotas set staging --instances 5000 --bytes 64MiB", "quotas set staging --services 200 --instances 0")
		s.Show("quotas")
		s.Run("quotas set staging", "quotas set staging --bytes much", "quotas delete staging", "quotas", "quotas budget")
		s.Golden("quotas")

		s.Run("contexts", "login prod -n shop", "login test -o json", "whoami")
		s.Show("contexts use prod", "contexts")
		s.Run("contexts delete prod", "contexts use prod", "whoami --context prod", "contexts delete test -o json")
		s.Golden("contexts")

		s.LoseQuorum(c)
		s.NeedLeader("namespaces", "namespaces set a", "namespaces delete a", "switches",
			"switches set pushEnabled true",
			"accounts", "accounts roles", "accounts delete a -y", "accounts bind a b", "accounts unbind a b",
			"accounts grant b *:*:* r", "accounts revoke b *:*:* r")
		for _, line := range []string{"namespaces", "switches", "accounts", "accounts roles", "audit"} {
			s.Must(line + " --stale")
		}
		auditNamesMissingLogs(s)
	})
}

func auditNamesMissingLogs(s *clitest.Shell) {
	s.Until("audit --stale", func(r clitest.Result) bool { return strings.Contains(r.Stderr, "n2 does not answer") })
}

// lastWord keeps the last word written to it: the first password, which one node prints.
type lastWord struct{ atomic.Pointer[string] }

func (w *lastWord) Write(p []byte) (int, error) {
	words := strings.Fields(string(p))
	w.Store(&words[len(words)-1])
	return len(p), nil
}

func TestAccounts(t *testing.T) {
	var password *lastWord
	withAuth := func(o *server.Options) {
		if o.NodeID == "n1" { // a new cluster
			password = &lastWord{}
		}
		o.Auth, o.Stdout = true, password
	}
	memnet.Test(t, func(t *testing.T) {
		s, c := clitest.Live(t, Commands, withAuth)
		c.Until("the first account", func() bool {
			return password.Load() != nil && c.Members()[0].Node.State().Accounts().Key != ""
		})
		typed := func(input, line string) {
			s.Stdin = input
			s.Run(line)
		}
		s.Run("accounts")
		typed("admin\n"+*password.Load()+"\n", "login root")
		checkContextsFile(s, *password.Load())
		typed("first secret", "accounts create ann")
		typed("second secret", "accounts password ann --yes -o json")
		s.Show("accounts bind ann shop", "accounts grant shop prod:*:* rw", "accounts", "accounts roles")
		s.Run("accounts grant shop prod:DEFAULT_GROUP:order.yaml r")
		typed("second secret", "login shop --user ann -o json")
		s.Show("whoami")
		s.Run("accounts")
		typed("second secret\nthird secret", "accounts password --yes")
		typed("second secret", "login")
		s.Show("logout")
		s.Run("whoami", "contexts use root")
		s.Show("accounts revoke shop prod:*:* rw --yes")
		s.Run("accounts unbind ann shop", "accounts unbind ann shop --yes -o json")
		typed("n\n", "accounts delete ann")
		s.Show("accounts delete ann --yes")
		s.Golden("accounts")
		useToken(s)
		loginWithAPIToken(s)
		logoutRevokes(s, *password.Load())

		s.LoseQuorum(c)
		saveOnly(s, c.Members()[0])
		s.Until("logout --timeout 200ms", func(r clitest.Result) bool { return strings.Contains(r.Stderr, "--local") })
		s.Must("logout --local")
		s.T.Setenv(cli.EnvPassword, *password.Load())
		s.Must("login")
		s.Must("whoami")
		s.Stdin = "another secret"
		s.NeedLeader("accounts create bob")
		s.Stdin = "another secret"
		s.NeedLeader("accounts password bob")
	})
}

// saveOnly leaves one node in the current context, whose addresses logout uses whatever the environment says.
// The port of a stopped node may by now belong to another test's server.
func saveOnly(s *clitest.Shell, m *cluster.Member) {
	err := contexts.Update(func(f *contexts.File) error {
		saved := f.Contexts[f.Current]
		saved.Addrs = []string{m.HTTP}
		f.Contexts[f.Current] = saved
		return nil
	})
	if err != nil {
		s.T.Fatal(err)
	}
}

func useToken(s *clitest.Shell) {
	made := s.Must("tokens create ci prod,test rw --ttl 30d")
	s.Mask(`\b[0-9a-f]{64}\b`, "<secret>")
	s.Run("tokens create shop * r --access-key", "tokens create x prod r --ttl soon", "tokens")
	s.T.Setenv(cli.EnvToken, strings.TrimSpace(made))
	s.Run("whoami", "tokens")
	s.T.Setenv(cli.EnvToken, "")
	s.Run("tokens revoke ci --yes", "tokens revoke ci --yes")
	s.Golden("tokens")
}

// loginWithAPIToken checks that such a login can be repeated, ends with its API token, and does not
// pretend to log out.
func loginWithAPIToken(s *clitest.Shell) {
	var made apiv1.NewAPIToken
	if err := json.Unmarshal([]byte(s.Must("tokens create short prod r --ttl 1h -o json")), &made); err != nil {
		s.T.Fatal(err)
	}
	before, err := contexts.Load()
	if err != nil {
		s.T.Fatal(err)
	}
	defer s.T.Setenv(cli.EnvPassword, os.Getenv(cli.EnvPassword))
	s.T.Setenv(cli.EnvPassword, made.Secret)
	s.Until("login --user short", clitest.Succeeds)
	s.Must("login")
	s.Fails("logout", cli.ExitFailure, "tokens revoke short")
	err = contexts.Update(func(f *contexts.File) error {
		if ends := f.Contexts[f.Current].Expires; ends.After(made.ExpiresAt) {
			s.T.Errorf("the login lasts until %s, its API token until %s", ends, made.ExpiresAt)
		}
		f.Contexts = before.Contexts
		return nil
	})
	if err != nil {
		s.T.Fatal(err)
	}
}

func logoutRevokes(s *clitest.Shell, password string) {
	file, err := contexts.Load()
	if err != nil {
		s.T.Fatal(err)
	}
	s.Must("logout")
	s.Stdin = password
	s.Must("login")
	s.T.Setenv(cli.EnvToken, file.Contexts[file.Current].Token)
	s.Until("whoami", func(r clitest.Result) bool { return r.Code == cli.ExitDenied })
	s.T.Setenv(cli.EnvToken, "")
}

func checkContextsFile(s *clitest.Shell, password string) {
	if info, err := os.Stat(contexts.Path()); err != nil || info.Mode().Perm() != 0o600 {
		s.T.Errorf("the contexts file must have mode 0600: %v, %v", info, err)
	}
	if text, err := os.ReadFile(contexts.Path()); err != nil || strings.Contains(string(text), password) {
		s.T.Errorf("the contexts file must not hold the password: %s, %v", text, err)
	}
}

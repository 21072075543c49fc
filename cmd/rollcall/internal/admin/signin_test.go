package admin

import (
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/diagnose"
	"github.com/rollcall-io/rollcall/internal/security/auth"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/freeport"
	"github.com/rollcall-io/rollcall/internal/testkit/signintest"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"
	"github.com/rollcall-io/rollcall/server"
)

// signInShell talks to the first node, which is also the one that browsers reach, and returns an administrator's token.
func signInShell(t *testing.T, nodes int, tweak func(*server.Options)) (*clitest.Shell, string) {
	address := freeport.FreeAddress(t)
	c := cluster.StartCalm(t, nodes, func(o *server.Options) {
		if o.Auth, o.Stdout, o.ExternalURL = true, io.Discard, "http://"+address; o.NodeID == "n1" {
			o.HTTPAddr = address
			o.GRPCAddr = "127.0.0.1:0" // nobody holds the port that it would derive
		}
		tweak(o)
	})
	state := c.Leader().Node.State()
	c.Until("the first account", func() bool { return state.Accounts().Key != "" })
	c.Sync()
	s := clitest.New(t, func() []*cobra.Command { return append(Commands(), diagnose.Commands()...) })
	t.Setenv(cli.EnvName("addr"), address)
	admin, _ := state.Accounts().User("admin")
	return s, auth.New(auth.Options{Accounts: state.Accounts}).Token(admin)
}

func says(t *testing.T, text string, wants ...string) {
	t.Helper()
	for _, want := range wants {
		if !strings.Contains(strings.Join(strings.Fields(text), " "), want) {
			t.Errorf("no %q in:\n%s", want, text)
		}
	}
}

func TestSignIn_ExplainAndDoctorNameTheCauses(t *testing.T) {
	directory, provider := signintest.StartSlapd(t), signintest.StartProvider(t)
	s, token := signInShell(t, 2, func(o *server.Options) {
		if o.LDAP, o.OIDC = directory.Settings(), provider.Settings(); o.NodeID == "n2" {
			o.LDAP.UserBase, o.OIDC.ClientSecretFile = "ou=typo,dc=example,dc=com", o.LDAP.BindPasswordFile
		}
	})
	s.Stdin = "eve-secret"
	s.Fails("login --user eve", cli.ExitDenied, "LDAP_eve has no role")
	t.Setenv(cli.EnvName("token"), token)
	s.Must("accounts grant dev staging:*:* rw")
	s.Must("accounts bind LDAP_ann audit")
	says(t, s.Must("accounts explain ANN"), "LDAP_ann is uid=ann,ou=people,dc=example,dc=com, in 1 group",
		"audit bound to the user", "dev group cn=developers,ou=groups,dc=example,dc=com", "staging:*:*")
	says(t, s.Must("accounts explain eve"), "cn=developers,ou=people", "No role, so a login is refused")
	directory.SetMember("developers", "admin", false)
	says(t, s.Must("accounts explain LDAP_admin"), "in 0 groups", "ldap-group-filter")
	says(t, s.Must("accounts explain admin"), "admin is a local account", "ROLE_ADMIN bound to the user everything")
	says(t, s.Must("accounts explain bob --group developers --group other"), "OIDC_bob would be in 2 groups", "dev group developers")
	s.Fails("accounts explain nobody", cli.ExitNotFound, "(uid=nobody)")

	unchecked, err := http.Post("http://"+os.Getenv(cli.EnvName("addr"))+"/nacos/v1/auth/permissions?role=dev&resource=dev:*:configs/*&action=r&accessToken="+token, "", nil)
	if err != nil || unchecked.Body.Close() != nil || unchecked.StatusCode != http.StatusOK {
		t.Fatal(unchecked, err)
	}
	report := s.Exec("doctor")
	says(t, report.Stdout, "ldap n1 ok", "oidc n1 ok", "/api/v1/oidc/callback", "ldap n2 FAIL", "ou=typo", "oidc n2 FAIL", "invalid_client",
		"warn --ldap-* or --oidc-* is ", "these digests differ", "the role ops, which", `"dev:*:configs/*" of the role dev`)
	if report.Code != cli.ExitFailure || strings.Contains(report.Stdout, "search-secret") {
		t.Errorf("exit %d:\n%s", report.Code, report.Stdout)
	}
}

func TestDoctor_WarnsWhereItCannotTell(t *testing.T) {
	directory, provider := signintest.StartSlapdWithoutMemberOf(t), signintest.StartProvider(t)
	s, token := signInShell(t, 1, func(o *server.Options) { o.LDAP, o.OIDC = directory.Settings(), provider.Settings() })
	s.Stdin = "ann-secret"
	s.Fails("login --user ann --timeout 300ms", cli.ExitUnavailable, "doctor names the cause")
	t.Setenv(cli.EnvName("token"), token)
	for _, code := range []string{"unauthorized_client", "invalid_request"} {
		provider.RefuseCodesWith(code)
		says(t, s.Must("doctor"), "oidc n1 warn", "inconclusive", code, "no group of ldap-roles has a member", "a sign-in failed at", "has no memberOf")
	}
}

func TestRemovals_DoNotClaimWhatWasNotThere(t *testing.T) {
	provider := signintest.StartProvider(t)
	s, token := signInShell(t, 1, func(o *server.Options) { o.OIDC = provider.Settings() })
	t.Setenv(cli.EnvName("token"), token)
	for line, want := range map[string]string{
		"accounts delete ann --yes":   "there is no user ann",
		"accounts unbind ann dev":     "there is no binding of ann to the role dev",
		"accounts revoke dev a:*:* r": "no permission of exactly r on a:*:* is granted to dev",
		"quotas delete public":        "there is no quota of namespace public",
	} {
		s.Fails(line, cli.ExitNotFound, want)
	}
	s.Must("accounts bind OIDC_ann dev --subject 1")
	s.Must("accounts bind OIDC_ann@example.com dev --subject 2")
	s.Fails("accounts delete ann --yes", cli.ExitFailure, "did you mean OIDC_ann?")
	s.Fails("accounts unbind ann dev", cli.ExitFailure, "did you mean OIDC_ann?")
	says(t, s.Exec("accounts delete OIDC_ann --yes").Stderr, "Warning: the same person may still have access as OIDC_ann@example.com")
}

func TestLogin_ThroughTheBrowser(t *testing.T) {
	provider := signintest.StartProvider(t)
	s, _ := signInShell(t, 1, func(o *server.Options) { o.OIDC = provider.Settings() })
	dir := t.TempDir()
	script, opened := filepath.Join(dir, "browser"), filepath.Join(dir, "opened")
	if err := os.WriteFile(script, []byte(`echo "$1" >`+opened), 0o600); err != nil {
		t.Fatal(err)
	}
	t.Setenv("BROWSER", "sh "+script)
	browse := func(line string) clitest.Result {
		job := s.Start(line)
		var page []byte
		wait.Until(t, "the browser is opened", func() bool { page, _ = os.ReadFile(opened); return strings.HasSuffix(string(page), "\n") })
		res, err := (&http.Client{Transport: &http.Transport{DisableKeepAlives: true}}).Get(strings.TrimSpace(string(page)))
		if err != nil || res.Body.Close() != nil || res.StatusCode != http.StatusOK || os.Remove(opened) != nil {
			t.Fatalf("the browser ends at %v, %v", res, err)
		}
		return job.Wait()
	}
	provider.Next(signintest.Claims{"sub": "1", "preferred_username": "ann", "groups": "developers"}, nil)
	if r := browse("login prod"); r.Code != 0 {
		t.Fatalf("%+v", r)
	}
	says(t, s.Must("whoami"), "OIDC_ann no dev")
	provider.Next(signintest.Claims{"sub": "1"}, nil)
	if r := browse("login"); r.Code != cli.ExitDenied || !strings.Contains(r.Stderr, "OIDC_ann has no role") || !strings.Contains(r.Stderr, "oidc-scopes") {
		t.Errorf("after her group is gone: %+v", r)
	}
	s.Fails("whoami", cli.ExitDenied, "log in again")
	s.Stdin = "http://127.0.0.1:4711/?code=a&state=another\n"
	s.Fails("login --no-browser", cli.ExitFailure, "not the address at which this sign-in ended")
}

package admin

import (
	"encoding/json"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/contexts"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/security/pki"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/server"
)

// terminal is a shell whose commands get typed input.
type terminal struct{ *clitest.Shell }

// expect runs a line, and checks its exit code and that it prints each text.
func (s terminal) expect(input, line string, code int, texts ...string) clitest.Result {
	s.T.Helper()
	s.Stdin = input
	r := s.Exec(line)
	printed := strings.Join(strings.Fields(r.Stdout+r.Stderr), " ")
	for _, text := range texts {
		if r.Code != code || !strings.Contains(printed, text) {
			s.T.Errorf("rollcall %s: %+v, want exit code %d and %q", line, r, code, text)
		}
	}
	return r
}

func (s terminal) savedToken() string {
	file, err := contexts.Load()
	if err != nil {
		s.T.Fatal(err)
	}
	return file.Contexts[file.Current].Token
}

// onOneNode runs a test against a lone node, from the place that from selects.
func onOneNode(t *testing.T, tweak func(*server.Options), from func(), test func(terminal, *cluster.Member)) {
	memnet.Test(t, func(t *testing.T) {
		from()
		m := cluster.Start(t, 1, clitest.WithAdmin(t, tweak)).Members()[0]
		s := terminal{clitest.New(t, Commands)}
		t.Setenv(cli.EnvName("addr"), m.HTTP)
		test(s, m)
	})
}

func TestLogin_AdministersAnOpenClusterFromElsewhere(t *testing.T) {
	onOneNode(t, clitest.Open, clitest.FromElsewhere, func(s terminal, _ *cluster.Member) {
		s.expect("", "login", 0, "Saved context default without a login", "everything but administration")
		s.expect("", "whoami", 0, "Not logged in", "everything but administration")
		for _, line := range []string{"accounts", "switches set pushEnabled false", "quotas set shop --services 1", "accounts password admin"} {
			r := s.expect("", line, cli.ExitDenied, "rollcall login --user admin")
			if strings.Count(r.Stderr, "rollcall login") != 1 || strings.Contains(r.Stderr, "New password") {
				t.Errorf("%s must advise once, and ask nothing: %s", line, r.Stderr)
			}
		}
		s.expect("", "accounts password", cli.ExitDenied, "you are not logged in")
		s.expect("a wrong password", "login --user admin", cli.ExitDenied, "wrong user name or password")
		s.expect(clitest.AdminPassword, "login --user nobody", cli.ExitDenied, "wrong user name or password")

		s.expect(clitest.AdminPassword, "login --user admin", 0, "Logged in to default as admin")
		s.expect("", "whoami", 0, "admin yes ROLE_ADMIN", "do not limit it")
		s.Must("switches set pushEnabled false --yes")
		token := s.savedToken()
		s.Must("logout")
		s.T.Setenv(cli.EnvToken, token)
		s.expect("", "whoami", 0, "Not logged in", "counts as none")
		s.expect("", "accounts", cli.ExitDenied, "rollcall login")
		s.T.Setenv(cli.EnvToken, "")

		s.expect(clitest.AdminPassword, "login", 0, "Logged in to default as admin") // the context's user
		s.expect("a wrong password\nthe second password", "accounts password admin", cli.ExitDenied, "the old password is wrong")
		s.expect(clitest.AdminPassword+"\nthe second password", "accounts password admin", 0, "Changed your password")
		s.T.Setenv(cli.EnvName("user"), "admin")
		s.T.Setenv(cli.EnvPassword, "the second password")
		s.expect("", "login", 0, "Logged in to default as admin")
	})
}

func TestLogin_OnTheNodesMachineGoesOnWithUnusedCredentials(t *testing.T) {
	onOneNode(t, nil, clitest.FromNode, func(s terminal, _ *cluster.Member) {
		s.expect("", "login", 0, "this machine may do everything, and others need a login")
		s.expect("nacos", "login --user nacos", 0, "Not logged in as nacos: wrong user name or password", "Saved context")
		s.expect("", "login --user nacos", 0, "Not logged in as nacos", "Saved context")
		s.expect("", "accounts password", cli.ExitDenied, "you are not logged in")
		s.expect("a stale password\nthe second password", "accounts password admin", cli.ExitUsage, "only the new password")
		s.expect(clitest.AdminPassword, "login --user admin", 0, "Logged in to default as admin")
		s.expect("a wrong password", "login", cli.ExitDenied, "wrong user name or password")
		if s.savedToken() == "" {
			s.T.Error("a mistyped password has ended the saved login")
		}
		s.expect("a stale password\nthe second password", "accounts password admin", cli.ExitUsage, "only the new password")
		s.expect("the second password", "accounts password admin", 0, "Set the password of admin") // although logged in as admin
		s.expect("the second password", "login", 0, "Logged in to default as admin")
		s.expect("the second password\nthe third password", "accounts password", 0, "Changed your password")
	})
}

func TestLogin_IsNeededFromElsewhereByDefault(t *testing.T) {
	onOneNode(t, nil, clitest.FromElsewhere, func(s terminal, _ *cluster.Member) {
		s.expect("", "whoami", cli.ExitDenied, "ROLLCALL_AUTH=false", "Run rollcall login")
		s.expect("admin\na wrong password", "login", cli.ExitDenied, "wrong user name or password")
		s.expect("admin\n"+clitest.AdminPassword, "login", 0, "Logged in to default as admin")
		s.expect("ann's password", "accounts create ann", 0, "Created user ann")
		s.expect("ann's password", "login --user ann", 0, "as ann")
		s.expect("", "accounts password admin", cli.ExitDenied, "only an administrator may set the password of admin")
	})
}

func TestLogin_SendsNoPasswordToAnOpenNodeOfAnEarlierRelease(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		older := memnet.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.Method != http.MethodGet {
				t.Errorf("%s %s", r.Method, r.URL)
			}
			_ = json.NewEncoder(w).Encode(apiv1.Identity{Admin: true})
		}))
		defer older.Close()
		s := terminal{clitest.New(t, Commands)}
		s.expect("", "login --user nacos --addr "+older.URL, 0, "takes no logins", "accounts turned off")
		s.expect("", "login --oidc", 0, "takes no logins")
		s.expect("", "whoami", 0, "everybody may do everything")
	})
}

func TestLostPassword_IsReplacedOnANodeThatIsOpenedOnLoopback(t *testing.T) {
	lost := false
	tweak := func(o *server.Options) { o.Auth, o.AuthOff = !lost, lost }
	onOneNode(t, tweak, clitest.FromNode, func(s terminal, m *cluster.Member) {
		restart := func() {
			m.Stop()
			m.Start()
			time.Sleep(5 * time.Second)
			s.T.Setenv(cli.EnvName("addr"), m.HTTP)
		}
		s.expect(clitest.AdminPassword, "login --user admin", 0, "Logged in")
		s.T.Setenv(cli.EnvToken, s.savedToken())
		lost = true
		restart()
		s.expect("the second password", "accounts password admin", 0, "Set the password of admin")
		lost = false
		restart()
		s.expect("", "whoami", cli.ExitDenied, "log in again")
		s.expect("the second password", "login --user admin", 0, "Logged in")
	})
}

// The node takes plain text too, so only the saved address shows which was used.
func TestLogin_WithACAMovesItsContextToHTTPS(t *testing.T) {
	certs := pki.Dir(t.TempDir())
	withCertificate := func(o *server.Options) {
		if err := certs.Init([]string{"node"}, []string{"127.0.1.1"}, time.Hour); err != nil {
			t.Fatal(err)
		}
		o.HTTPS.Cert, o.HTTPS.Key = certs.Cert("node"), certs.Key("node")
	}
	onOneNode(t, withCertificate, clitest.FromNode, func(s terminal, _ *cluster.Member) {
		s.expect("", "login", 0, "Saved context")
		s.T.Setenv(cli.EnvName("addr"), "")
		s.expect(clitest.AdminPassword, "login --user admin --ca-file "+certs.CA(), 0, "Logged in")
		s.expect("", "contexts", 0, "https://")
	})
}

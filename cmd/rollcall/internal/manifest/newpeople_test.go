package manifest

import (
	"io"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/internal/security/auth"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/signintest"
	"github.com/rollcall-io/rollcall/server"
)

// signInShell is an administrator's shell at a node with a directory and a provider.
func signInShell(t *testing.T) (s *clitest.Shell, node *cluster.Member, issuer string) {
	directory, provider := signintest.StartSlapd(t), signintest.StartProvider(t)
	c := cluster.StartCalm(t, 1, func(o *server.Options) {
		o.Auth, o.Stdout, o.ExternalURL = true, io.Discard, "http://127.0.0.1"
		o.LDAP, o.OIDC = directory.Settings(), provider.Settings()
	})
	state := c.Leader().Node.State()
	c.Until("the first account", func() bool { return state.Accounts().Key != "" })
	s = clitest.New(t, commands)
	admin, _ := state.Accounts().User("admin")
	t.Setenv(cli.EnvName("addr"), c.Leader().HTTP)
	t.Setenv(cli.EnvName("token"), auth.New(auth.Options{Accounts: state.Accounts}).Token(admin))
	return s, c.Leader(), provider.Settings().Issuer
}

func TestApply_ChecksNewPeopleBeforeItWrites(t *testing.T) {
	s, _, issuer := signInShell(t)
	const head = "apiVersion: rollcall/v1\nnamespaces: [{id: n7}]\nusers:\n- "
	eve := func(issuer string) string {
		return head + "{name: OIDC_eve, source: oidc, issuer: '" + issuer + "', subject: '7', roles: [a]}"
	}
	for file, want := range map[string]string{
		head + "{name: LDAP_gone, source: ldap, roles: [a]}": "is not in the directory",
		eve("https://other.example.com"):                     "is not this cluster's provider",
	} {
		s.Stdin = file
		if r := s.Exec("apply -f -"); r.Code != cli.ExitUsage || !strings.Contains(r.Stderr, want) || strings.Contains(s.Must("export"), "n7") {
			t.Errorf("%s: %+v", want, r)
		}
	}
	s.Stdin = eve(issuer) + "\n- {name: LDAP_ann, source: ldap, roles: [a]}"
	s.Must("apply -f -")
	if s.Stdin = s.Must("export"); !strings.Contains(s.Stdin, "issuer: ") {
		t.Error(s.Stdin)
	}
	s.Must("diff -f - --prune")
	s.Stdin = eve("https://other.example.com")
	s.Fails("apply -f -", cli.ExitUsage, "another subject or issuer")
}

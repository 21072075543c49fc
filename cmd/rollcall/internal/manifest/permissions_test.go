package manifest

import (
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

func TestApply_PermissionsThatCanNeverMatch(t *testing.T) {
	const head = `apiVersion: rollcall/v1
namespaces: [{id: n7, name: Testing}]
users: [{name: ann, roles: [shop]}]
permissions:
  - {role: shop, resource: "n7:*:*", action: r}
`
	with := func(resource string) string {
		return head + `  - {role: shop, resource: "` + resource + `", action: r}`
	}
	memnet.Test(t, func(t *testing.T) {
		s, c := clitest.Live(t, commands, nil)
		s.Stdin = with("Testing:*:*")
		s.Fails("apply -f -", cli.ExitUsage, `line 6: permissions[1]: resource "Testing:*:*": can never match`)
		if out := s.Must("export"); strings.Contains(out, "n7") {
			t.Errorf("a refused file changed the cluster: %s", out)
		}
		s.Stdin = with("later:*:*")
		if r := s.Exec("apply -f -"); r.Code != cli.ExitOK || strings.Count(r.Stderr, "Warning") != 1 || !strings.Contains(r.Stderr, "line 6") {
			t.Errorf("an unknown namespace: %+v", r)
		}

		stored := command.PermissionAdd{Permission: account.Permission{Role: "shop", Resource: "n7", Action: "r"}}
		if _, err := c.Leader().Node.Raft().Propose(t.Context(), stored); err != nil {
			t.Fatal(err)
		}
		exported := s.Until("export", clitest.Prints("neverMatches: true"))
		for _, file := range []string{exported.Stdout, with("n7") + "\n  - {role: shop, resource: 'later:*:*', action: r}"} {
			s.Stdin = file
			if r := s.Exec("diff -f - --prune"); r.Code != cli.ExitOK || !strings.Contains(r.Stderr, "can never match") {
				t.Errorf("a stored one: %+v", r)
			}
		}
		s.Stdin = head
		if out := s.Must("apply -f - --prune --yes"); !strings.Contains(out, "- permission r on n7 for shop") {
			t.Error(out)
		}
		s.Stdin = exported.Stdout
		if r := s.Exec("apply -f -"); r.Code != cli.ExitOK || !strings.Contains(r.Stderr, "Skipping line") || strings.Contains(r.Stdout, "on n7 for") {
			t.Errorf("a marked one that the cluster lacks: %+v", r)
		}
	})
}

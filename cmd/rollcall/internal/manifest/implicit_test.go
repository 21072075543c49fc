package manifest

import (
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

func TestExport_KeepsAPermissionForAnImplicitNamespace(t *testing.T) {
	var exports []string
	memnet.Test(t, func(t *testing.T) {
		s, c := clitest.Live(t, commands, nil)
		s.Stdin = "apiVersion: rollcall/v1\nnamespaces: [{id: n7, name: dev}]\nusers: [{name: ann, roles: [shop]}]"
		s.Must("apply -f -")
		stored := command.PermissionAdd{Permission: account.Permission{Role: "shop", Resource: "dev:*:*", Action: "r"}}
		if _, err := c.Leader().Node.Raft().Propose(t.Context(), stored); err != nil {
			t.Fatal(err)
		}
		whileEmpty := s.Must("export")
		s.Stdin = whileEmpty
		s.Must("diff -f - --prune")
		s.Must("register -n dev --allow namespace-name busy 10.0.0.9:80 -m preserved.heart.beat.timeout=600000 -m preserved.ip.delete.timeout=900000")
		inUse := s.Must("export")
		s.Stdin = inUse
		s.Must("diff -f - --prune")
		exports = []string{inUse, whileEmpty}
	})
	for _, file := range exports {
		memnet.Test(t, func(t *testing.T) {
			s, _ := clitest.Live(t, commands, nil)
			s.Stdin = file
			if out := s.Must("apply -f -"); !strings.Contains(out, "+ permission r on dev:*:* for shop") {
				t.Error(out)
			}
			s.Stdin = file
			s.Must("diff -f - --prune")
		})
	}
}

package manifest

import (
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

func TestApply_PruneGoesOnWhenAGroupStillGivesTheRole(t *testing.T) {
	s, node, _ := signInShell(t)
	ann := account.Person{User: "LDAP_ann", Issuer: account.IssuerLDAP, Subject: "ann", Stamp: "stamp", Roles: []string{"dev"}}
	if _, err := node.Node.Raft().Propose(t.Context(), command.PersonSet{Person: ann}); err != nil {
		t.Fatal(err)
	}
	s.Stdin = "apiVersion: rollcall/v1\nnamespaces: [{id: n7}]\nusers: [{name: LDAP_ann, roles: [dev]}]"
	s.Must("apply -f -")
	const empty = "apiVersion: rollcall/v1\nnamespaces: []\nusers: []"
	s.Stdin = empty
	if r := s.Exec("apply -f - --prune --yes"); r.Code != cli.ExitOK || !strings.Contains(r.Stderr, "LDAP_ann keeps the role dev") {
		t.Errorf("%+v", r)
	}
	s.Stdin = empty
	s.Must("diff -f - --prune")
}

func TestApply_PruneLeavesTheDirectEndpointsOfMCPServers(t *testing.T) {
	s, _, _ := signInShell(t)
	const endpoint, other = "group: mcp-endpoints, service: 'weather::1'", "group: mcp-endpoints, service: other"
	s.Stdin = "apiVersion: rollcall/v1\nservices: [{" + endpoint + ", metadata: {" + directMark + ": 'true'}}]\n" +
		"instances: [{" + endpoint + ", ip: 127.0.0.2, port: 80}, {" + other + ", ip: 127.0.0.3, port: 80}]"
	s.Must("apply -f -")
	s.Stdin = "apiVersion: rollcall/v1\nservices: []\ninstances: []"
	s.Must("apply -f - --prune --yes")
	if left := s.Must("export"); !strings.Contains(left, "127.0.0.2") || !strings.Contains(left, directMark) || strings.Contains(left, "127.0.0.3") {
		t.Error(left)
	}
}

func TestApply_TheFileOfOneNamespacePrunesNoOtherUnasked(t *testing.T) {
	s, _, _ := signInShell(t)
	const prod, dev = "{namespace: prod, service: db, ip: 127.0.0.2, port: 80}", "{namespace: dev, service: db, ip: 127.0.0.3, port: 80}"
	s.Stdin = "apiVersion: rollcall/v1\ninstances: [" + prod + ", " + dev + "]"
	s.Must("apply -f -")
	for _, flag := range []string{"--yes", "--dry-run"} {
		s.Stdin = "apiVersion: rollcall/v1\ninstances: [" + dev + "]"
		r := s.Exec("apply -f - --prune " + flag)
		if r.Code != cli.ExitFailure || !strings.Contains(r.Stderr, "-n dev") || !strings.Contains(r.Stderr, "--allow other-namespace") {
			t.Errorf("%s: %+v", flag, r)
		}
	}
	s.Stdin = "apiVersion: rollcall/v1\ninstances: [" + dev + "]"
	s.Must("apply -f - --prune --yes -n dev")
	if left := s.Must("export"); !strings.Contains(left, "127.0.0.2") {
		t.Fatalf("prod has lost its instance:\n%s", left)
	}
	s.Stdin = "apiVersion: rollcall/v1\ninstances: [" + dev + "]"
	s.Must("apply -f - --prune --yes --allow other-namespace")
	if left := s.Must("export"); strings.Contains(left, "127.0.0.2") {
		t.Errorf("prod has kept its instance:\n%s", left)
	}
}

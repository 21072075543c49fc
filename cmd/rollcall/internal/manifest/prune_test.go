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

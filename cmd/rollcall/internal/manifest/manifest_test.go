package manifest

import (
	"slices"
	"testing"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/inspect"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/traffic"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

func commands() []*cobra.Command {
	return slices.Concat(Commands(), inspect.Commands(), traffic.Commands())
}

func TestCommands(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s, c := clitest.Live(t, commands, nil)
		s.Mask(`([Aa]pplied"?:? )(\d+)`, "${1}#${2}") // a count, which the mask of log indexes must spare
		s.Must("register busy 10.0.0.9:80" +
			" -m preserved.heart.beat.timeout=600000 -m preserved.ip.delete.timeout=900000")
		s.Must("apply -f testdata/full.yaml --dry-run")
		s.Run("export", "apply -f testdata/full.yaml")
		s.Show("apply -f testdata/full.yaml --prune")
		s.Run("export", "export -n old -o json")
		for _, format := range []string{"yaml", "json"} {
			s.Stdin = s.Must("export -o " + format)
			s.Must("diff -f - --prune")
		}
		s.Golden("apply")

		s.Show("diff -f testdata/smaller.yaml")
		s.Run("apply -f testdata/smaller.yaml --dry-run", "apply -f testdata/smaller.yaml --prune",
			"apply -f testdata/smaller.yaml --prune --yes", "diff -f testdata/smaller.yaml --prune", "export",
			"services -A")
		s.Golden("prune")

		s.LoseQuorum(c)
		s.NeedLeader("export", "diff -f testdata/full.yaml", "apply -f testdata/full.yaml --stale")
		s.Stdin = s.Must("export --stale")
		s.Must("diff -f - --stale")
	})
}

// Nothing listens at the address, so a usage error proves that no request was needed.
func TestApply_BadFileIsRefusedBeforeAnyRequest(t *testing.T) {
	s := clitest.New(t, Commands)
	for text, says := range map[string]string{
		"servics: []":       `unknown field "servics"`,
		"services: [":       "[2:",
		"---\nservices: []": "more than one YAML document",
		"services: [{service: a, metadata: {v: 1.10}}]":                  "put the value in quotes",
		"services: [{service: a}, {service: DEFAULT_GROUP@@a}]":          "listed twice",
		"services: [{service: a}, {service: b, protectThreshold: 2}]":    "services[1]: protectThreshold",
		"services: [{service: a, namespace: other}]":                     "outside --namespace prod",
		"services: [{service: a, clusters: [{checker: {password: x}}]}]": "no password",
		"instances: [{service: a, ip: 10.0.0.1, port: 70000}]":           "port: unexpected number 70000",
		"instances: [{service: a, ip: 10.0.0.1, port: 1, weight: -1}]":   "instances[0]: weight",
		"overrides: [{service: a, ip: 10.0.0.1, port: 1}]":               "must set weight",
		"users: []": "leave out --namespace",
	} {
		s.Stdin = "apiVersion: rollcall/v1\n" + text
		s.Fails("apply -f - -n prod --addr 127.0.0.1:1", cli.ExitUsage, says)
	}
	s.Fails("apply -f - --prune --yes --addr 127.0.0.1:1", cli.ExitUsage, "apiVersion") // empty input
}

func TestPlan_PruneKeepsAdministrators(t *testing.T) {
	l := &live{manifest: manifest{Users: []user{{Name: "admin"}, {Name: "ann"}}}, admins: []string{"admin"}}
	if got := plan(manifest{Users: []user{}}, l, true); len(got) != 1 || got[0].Name != "ann" {
		t.Errorf("%+v", got)
	}
}

func TestPlan_EditDoesNotReviveAnUnhealthyInstance(t *testing.T) {
	key := apiv1.InstanceKey{IP: "10.0.0.1"}
	weighing := func(w float64) manifest { return manifest{Instances: []instance{{InstanceKey: key, Weight: &w}}} }
	got := plan(weighing(2), &live{manifest: weighing(1), unhealthy: map[apiv1.InstanceKey]bool{key: true}}, false)
	if len(got) != 1 || *got[0].request.Body.(apiv1.InstanceSpec).Healthy {
		t.Errorf("%+v", got)
	}
}

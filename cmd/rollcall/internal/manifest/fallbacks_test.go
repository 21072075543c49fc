package manifest

import (
	"fmt"
	"testing"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/internal/traffic/fallback"
)

func TestFallbacks(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s, _ := clitest.Live(t, commands, nil)
		s.Mask(`([Aa]pplied"?:? )(\d+)`, "${1}#${2}")
		run := func(flags, text string) {
			s.Stdin = header + text
			s.Record("apply -f -"+flags+" <<< "+text, s.Exec("apply -f -"+flags))
		}
		s.Until("namespaces set idle --name Idle --fallback shared --yes", clitest.Succeeds) // the feature level rises after the start
		s.Must("register pay 10.0.0.1:80 -n dev")
		run("", "fallbacks: [{sources: [dev]}, {namespace: a}, {namespace: b, group: '', sources: [dev]}, {namespace: c, sources: [c]}, {namespace: d, sources: [none]}]")
		run("", "namespaces: [{id: lab}]\nfallbacks: [{namespace: lab, sources: [dev]}, {namespace: public, group: G, sources: [dev/DEFAULT_GROUP, shared/G]}]")
		run(" -n lab --prune", "fallbacks: [{sources: [shared, dev]}]")
		s.Run("export")
		s.Stdin = s.Must("export")
		s.Must("diff -f - --prune")
		run("", "services: [{namespace: lab, service: pay, metadata: {a: b}}]")
		for range 2 {
			run(" --prune --yes", "namespaces: []\nservices: []\ninstances: []")
		}
		s.Must("register pay 10.0.0.2:80 -n lab")
		run("", "standingDrains: [{namespace: lab, select: [all]}]")
		s.Must("deregister pay 10.0.0.2:80 -n lab")

		s.Stdin = header + "fallbacks:\n"
		for i := range fallback.MaxBorrowers {
			s.Stdin += fmt.Sprintf("- {namespace: n%d, sources: [dev]}\n", i)
		}
		s.Fails("apply -f -", cli.ExitUsage, "is the source of 64 fallbacks")
		s.Must("services set pay -n lab -m a=b")
		run(" --prune --yes", "namespaces: []\nservices: []\nfallbacks: []")
		s.Golden("fallbacks")
	})
}

func TestParse_RefusesAKeyWithoutValueThatWouldWidenARule(t *testing.T) {
	for _, text := range []string{"fallbacks:\n- group:\n  sources: [dev]", "standingDrains:\n- service:\n  select: [all]"} {
		if _, err := parse([]byte(header + text)); err == nil {
			t.Errorf("accepted %q", text)
		}
	}
}

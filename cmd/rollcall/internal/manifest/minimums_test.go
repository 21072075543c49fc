package manifest

import (
	"testing"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

func TestMinimums(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s, _ := clitest.Live(t, commands, nil)
		s.Mask(`([Aa]pplied"?:? )(\d+)`, "${1}#${2}")
		run := func(line, services string) {
			s.Stdin = header + "services: " + services
			s.Record(line+" <<< "+services, s.Exec(line))
		}
		s.Until("services set job --min-instances 0", clitest.Succeeds) // the feature level rises after the start
		s.Must("problems job")
		s.Must("services set orders --min-instances 2 --threshold 0.5")
		s.Must("services set orders -m team=a")
		s.Fails("services set orders --min-instances=-1", cli.ExitUsage, "from 0 to 20000, or none")
		s.Stdin = s.Must("export")
		s.Must("diff -f - --prune")

		run("apply -f -", "[{service: tax, minInstances: 3}, {service: absent, minInstances: none}]")
		run("apply -f - --prune --yes", "[]")
		s.Run("export -n public") // a protectThreshold shows that a service is protected
		run("apply -f -", "[{service: tax, minInstances: none}, {service: job, minInstances: 1}]")
		run("apply -f -", "[{service: tax, minInstances: 1.5}]")
		s.Run("services set orders --min-instances none", "services set orders --min-instances none", "export -n public")
		s.Golden("minimums")
	})
}

package manifest

import (
	"fmt"
	"testing"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/internal/traffic/standing"
)

func TestStandingDrains(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s, _ := clitest.Live(t, commands, nil)
		s.Mask(`([Aa]pplied"?:? )(\d+)`, "${1}#${2}")
		run := func(line, text string) {
			s.Stdin = header + text
			s.Record(line+" <<< "+text, s.Exec(line))
		}
		s.Until("drain -n lab --all --yes", clitest.Succeeds) // the feature level rises after the start
		run("apply -f -", "namespaces: [{id: lab}]")
		s.Must("register pay 10.0.0.1:80 -m zone=a")
		run("apply -f -", "standingDrains: [{select: [metadata.zoen!=a]}]")
		run("apply -f -", "standingDrains: [{select: [zone=a]}, {reason: none}, {service: '', select: [all]}]")
		run("apply -f -", "standingDrains: [{service: db, select: [network=127.0.0.9], reason: disk}, {select: [all], until: 1999-01-01T00:00:00Z}]")
		s.Must("register db 127.0.0.9:1 --persistent")
		s.Run("export -n public") // the held instance is enabled
		s.Stdin = s.Must("export")
		s.Must("diff -f - --prune")

		s.Stdin = header + "standingDrains:\n"
		for i := range standing.MaxInNamespace {
			s.Stdin += fmt.Sprintf("- select: [cluster=c%d]\n", i)
		}
		s.Fails("apply -f -", cli.ExitUsage, "has 32 standing drains")
		run("apply -f - --prune --yes", "namespaces: []\noverrides: []")
		run("apply -f - --prune --yes", "namespaces: []\nstandingDrains: []")
		s.Golden("standing")
	})
}

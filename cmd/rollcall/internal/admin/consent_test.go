package admin

import (
	"testing"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

func TestScripts_NeedYesToHarmRunningApplications(t *testing.T) {
	for _, line := range []string{
		"accounts password shop",
		"accounts unbind shop shop",
		"accounts revoke shop prod:*:* rw",
		"switches set pushEnabled false",
	} {
		t.Run(line, func(t *testing.T) {
			memnet.Test(t, func(t *testing.T) {
				s, c := clitest.Live(t, Commands, nil)
				s.Stdin = "the first password\n"
				s.Must("accounts create shop")
				s.Must("accounts bind shop shop")
				s.Must("accounts grant shop prod:*:* rw")
				state := func() string {
					shown := s.Must("accounts roles") + s.Must("switches")
					user, _ := c.Members()[0].Node.State().Accounts().User("shop")
					return shown + user.Hash
				}
				before := state()

				s.Stdin = "the second password\n"
				s.Fails(line, cli.ExitFailure, "--yes")
				if state() != before {
					t.Error("it has changed something without --yes")
				}
				s.Stdin = "the second password\n"
				s.Must(line + " --yes")
				if state() == before {
					t.Error("it has changed nothing with --yes")
				}
			})
		})
	}
}

func TestScripts_NeedNoYesWhereNobodyIsHarmed(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s, _ := clitest.Live(t, Commands, nil)
		s.Until("accounts", clitest.Prints("admin"))
		for _, line := range []string{
			"accounts password admin",
			"accounts create shop",
			"accounts password shop", // the present one
			"accounts bind shop idle",
			"accounts unbind shop idle",
			"switches set pushEnabled true",
		} {
			s.Stdin = "the first password\n"
			s.Must(line)
		}
	})
}

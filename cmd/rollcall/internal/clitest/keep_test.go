package clitest_test

import (
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
)

const keepWest = "namespaces set west --keep-for "

func TestKeepFor_KeepsAStaleMirrorUntilItsDeadline(t *testing.T) {
	withFailover(t, func(t *testing.T, s twoSites) {
		s.Must("backup save before")
		s.west.Stop()
		time.Sleep(35 * time.Second)
		s.says("doctor", 1, "rollcall namespaces set west --keep-for 4h")
		s.says(keepWest+"5m --reason INC-7", 0, "stop waiting for consumers here(?s:.*)Keeping mirror west until 20")
		s.says("audit -o json", 0, `(?s)namespace.keep.*INC-7|INC-7.*namespace.keep`)
		time.Sleep(time.Minute)
		s.east.Stop()
		s.east.Start()
		s.Until("backup restore before --yes", clitest.Succeeds)
		time.Sleep(3 * time.Minute)
		s.wantHosts("tax", 1)
		const kept = "stale, kept until 20"
		s.says("status", 0, kept)
		s.says("namespaces", 0, kept)
		s.says("problems", cli.ExitDiffers, kept)
		s.says("doctor", 1, kept)
		s.says("explain tax", 0, kept)
		s.says("drain pay 127.1.0.1"+guarded, cli.ExitFailure, "stale mirror")

		time.Sleep(70 * time.Second)
		s.wantHosts("tax", 0)
		s.says(keepWest+"4h", cli.ExitUsage, "mirror west has been emptied")
	})
}

func TestKeepFor_WorksAheadAndEndsEarly(t *testing.T) {
	withFailover(t, func(t *testing.T, s twoSites) {
		s.Must(keepWest + "7d")
		s.says("status", 0, "live, kept until 20")
		s.west.Stop()
		time.Sleep(2 * time.Minute)
		s.west.Start()
		s.Until("status", clitest.Prints("live, kept"))
		s.west.Stop()
		time.Sleep(2 * time.Minute)
		s.says(keepWest+"0", cli.ExitFailure, "emptied at once, and consumers lose its 2 instances(?s:.*)not confirmed")
		s.wantHosts("tax", 1)
		s.says(keepWest+"0 --yes", 0, "not kept beyond its ttl")
		time.Sleep(3 * time.Second)
		s.wantHosts("tax", 0)
	})
}

func TestKeepFor_NamesWhatIsWrong(t *testing.T) {
	inTwoSites(t, func(t *testing.T, s twoSites) {
		for line, want := range map[string]string{
			keepWest + "8d":                       "must be from 1m to 7d",
			keepWest + "4s":                       "must be from 1m to 7d",
			keepWest + "-1h":                      "must be from 1m to 7d",
			keepWest + "4":                        "with a unit",
			keepWest + "4h --name West":           "does not go with --name",
			keepWest + "4h --fallback lab":        "does not go with --fallback",
			keepWest + "4h --dry-run":             "does not go with --dry-run",
			"namespaces set public --keep-for 4h": "namespace public is no mirror",
			"namespaces set wets --keep-for 4h":   "namespace wets is no mirror",
		} {
			s.says(line, cli.ExitUsage, want)
		}
		s.neverSays("namespaces", "wets")
		s.neverSays("status", "kept")
	})
}

package clitest_test

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
)

func TestFailover_AnotherBorrowerDoesNotHideTheLoss(t *testing.T) {
	withConsumers(t, func(t *testing.T, s twoSites) {
		s.Must("namespaces set public --fallback none -y")
		s.Must("namespaces set pubic --fallback west -y")
		s.lostFailover("east", s.east, "it has no fallback, although it is available in the mirror west")
		s.neverSays("doctor", "no mirror")
	})
}

func TestFailover_AMirrorMayServeANamespaceWithAnotherID(t *testing.T) {
	withConsumers(t, func(t *testing.T, s twoSites) {
		s.Must("namespaces set public --fallback none -y")
		s.Must("register pay 127.1.0.5:80 -n prod" + withoutBeats)
		s.Must("namespaces set prod --fallback west -y")
		s.says("problems", 0, "No problems")
		s.says("doctor", 0, "warn +namespace public has consumers, but only prod fails over to the mirror west")
		s.neverSays("doctor", "no mirror")
	})
}

// repairs has the commands in the warnings of doctor about east's link, or "" for a warning without one.
func (s twoSites) repairs() (commands []string) {
	var findings []struct{ Check, Result, Advice string }
	if err := json.Unmarshal([]byte(s.Must("doctor -o json --context east")), &findings); err != nil {
		s.T.Fatal(err)
	}
	for _, f := range findings {
		if (f.Check == "links" || f.Check == "failover") && f.Result != "ok" {
			_, command, _ := strings.Cut(f.Advice, "rollcall ")
			commands = append(commands, command)
		}
	}
	return commands
}

func TestFailover_DoctorGivesOneRepairThatWorks(t *testing.T) {
	for want, slips := range map[string][]string{
		"namespaces set public --fallback west":                              {"namespaces set public --fallback wset"},
		"namespaces set public --fallback shared,west":                       {"namespaces create shared", "namespaces set public --fallback shared"},
		"namespaces set public -g DEFAULT_GROUP --fallback public/SHOP,west": {"namespaces set public -g DEFAULT_GROUP --fallback public/SHOP"},
		"undrain -n west --ip 127.2.0.1":                                     {"drain -A --ip 127.2.0.1"},
		"undrain -n west --all":                                              {"drain -n west --all"},
		"undrain pay -n west -g DEFAULT_GROUP --not-cluster HZ --metadata zone!=a --inside 127.2.0.0/16": {
			"drain pay -n west --inside 127.2.0.0/16 -m zone!=a --not-cluster HZ",
		},
	} {
		t.Run(want, func(t *testing.T) {
			withConsumers(t, func(t *testing.T, s twoSites) {
				for _, line := range slips {
					s.Must(line + " -y")
				}
				got := s.repairs()
				if len(got) != 1 || strings.ReplaceAll(got[0], "'", "") != want+" --context=east" {
					t.Fatalf("got the repairs %q", got)
				}
				s.Must(want + " -y")
				s.Must("deregister pay 127.1.0.1")
				s.gets(s.east, "pay", "127.2.0.1")
			})
		})
	}
}

func TestFailover_TheRepairOfAnUnusedMirrorKeepsTheOtherSources(t *testing.T) {
	inTwoSites(t, func(t *testing.T, s twoSites) {
		s.Must("namespaces create shared")
		s.Must("namespaces set public --fallback wset,shared -y")
		if got := s.repairs(); !slices.Equal(got, []string{"namespaces set public --fallback shared,west --context=east"}) {
			t.Errorf("got the repairs %q", got)
		}
	})
}

func TestFailover_DoctorDoesNotAdviseEndingAnIsolation(t *testing.T) {
	withConsumers(t, func(t *testing.T, s twoSites) {
		s.Must("drain --all -n west -y --reason audit")
		for _, line := range []string{"status", "namespaces set public --fallback none -y", "drain --all -y --context west"} {
			s.Must(line)
			time.Sleep(time.Second)
			if got := s.repairs(); !slices.Equal(got, []string{""}) {
				t.Errorf("after %s: got the repairs %q", line, got)
			}
		}
	})
}

func TestFailover_SettingAFallbackWarnsOfALostMirror(t *testing.T) {
	withConsumers(t, func(t *testing.T, s twoSites) {
		const warning = "would replace the live mirror west by wset, which does not exist here"
		s.says("namespaces set public --fallback wset --dry-run", 0, warning)
		s.says("namespaces set public -g SHOP --fallback wset", cli.ExitFailure, warning)
		s.neverSays("namespaces set public --fallback west,wset --dry-run", "live mirror")
	})
}

func TestFailover_AStaleMirrorSaysWhenItIsEmptied(t *testing.T) {
	withConsumers(t, func(t *testing.T, s twoSites) {
		s.west.Stop()
		time.Sleep(40 * time.Second)
		const advice = "west is emptied in [0-9ms]+; .*rollcall namespaces set west --keep-for 4h --context=east"
		s.says("problems --context east", cli.ExitDiffers, advice)
		s.says("doctor --context east", cli.ExitFailure, advice)
		s.Must(keepWest + "1h")
		s.neverSays("problems", "is emptied")
	})
}

func TestFailover_AMirrorThatIsOnlyDrainedIsNotCalledEmpty(t *testing.T) {
	withConsumers(t, func(t *testing.T, s twoSites) {
		s.gets(s.east, "tax", "127.2.0.2")
		s.Must("drain tax 127.2.0.2 --allow outage --context west")
		s.Until("instances tax -n west", clitest.Prints("disabled"))
		time.Sleep(2 * time.Second) // a census serves for 1.5 s
		s.says("problems", cli.ExitDiffers, "tax .*no instance is available here or in the mirror")
	})
}

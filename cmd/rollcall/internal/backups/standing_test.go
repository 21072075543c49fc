package backups

import (
	"regexp"
	"testing"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/internal/traffic/standing"
)

func TestRestore_NamesTheStandingDrainsThatItEndsSetsOrLeavesOut(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s := newSite(t, nil)
		change := func(term string, end bool) {
			s.commit(standing.Change{Rule: standing.Rule{Selector: standing.Selector{Terms: []string{term}}}, End: end})
		}
		change("cluster=old", false)
		file := s.Dir + "/a"
		s.Must("backup save " + file)
		change("cluster=old", true)
		change("cluster=new", false)
		for flags, want := range map[string]string{
			"":         `WHAT\nnot restore +the standing drain public/cluster=old\n`,
			" --exact": `WHAT\nend +the standing drain public/cluster=new\nset +the standing drain public/cluster=old\n`,
		} {
			if r := s.Exec("backup restore " + file + flags); !regexp.MustCompile(want).MatchString(r.Stderr) {
				t.Errorf("%q: %s", flags, r.Stderr)
			}
		}
		s.node.Must(t, "POST", "/instance", "serviceName=db&ip=127.0.0.1&port=80&ephemeral=false")
		s.Must("backup save $DIR/b")
		s.node.Must(t, "PUT", "/instance", "serviceName=db&ip=127.0.0.1&port=80&ephemeral=false&metadata=zone=a")
		change("metadata.zone=a", false)
		s.Fails("backup restore $DIR/b", cli.ExitFailure, "perhaps release instances from  the standing drain public/metadata.zone=a")

		other := newSite(t, nil)
		other.Fails("backup verify --live "+file, cli.ExitDiffers, "the standing drain public/cluster=old")
		other.Must("backup restore --allow-foreign --yes --undo-file $DIR/undo " + file)
		other.Must("backup verify --live " + file)
	})
}

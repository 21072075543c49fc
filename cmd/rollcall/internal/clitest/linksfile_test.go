package clitest_test

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/internal/link"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/server"
)

// editLinks writes the files of both sites, which mirror and lend public and some more namespaces.
func (s twoSites) editLinks(ttl string, more ...string) {
	for own, other := range map[string]struct{ name, port string }{"east": {"west", "8858"}, "west": {"east", "8848"}} {
		mirror := "{from: public, to: " + other.name + "}"
		lend := "public"
		for _, id := range more {
			mirror += fmt.Sprintf(", {from: %s, to: %s-%[1]s}", id, other.name)
			lend += ", " + id
		}
		const form = "links:\n- name: l\n  servers: [http://127.0.0.1:%s]\n  mirror: [%s]\n  lend: [%s]\n  ttl: %s\n"
		s.write(own+".yaml", fmt.Sprintf(form, other.port, mirror, lend, ttl))
	}
}

// withLinksFiles has tax in west, in the namespaces public and prod. Only public is mirrored.
func withLinksFiles(t *testing.T, ttl string, test func(*testing.T, twoSites)) {
	t.Chdir(t.TempDir())
	memnet.Test(t, func(t *testing.T) {
		s := twoSites{Shell: &clitest.Shell{T: t}}
		s.editLinks(ttl)
		s.Shell, s.east, s.west = clitest.Sites(t, commands, func(o *server.Options) {
			o.Links = link.Settings{File: map[string]string{"127.0.0.1:8848": "east.yaml", "127.0.0.1:8858": "west.yaml"}[o.HTTPAddr]}
		})
		s.Must("register tax 127.2.0.2:80 --context west" + withoutBeats)
		s.Must("register tax 127.2.0.3:80 --context west -n prod" + withoutBeats)
		s.Must("namespaces set public --fallback west -y")
		s.Until("instances -n west", clitest.Prints("tax"))
		test(t, s)
	})
}

func TestLinksFile_AnotherNamespaceAndANewTTLNeedNoRestart(t *testing.T) {
	withLinksFiles(t, "1m", func(t *testing.T, s twoSites) {
		revision := func() uint64 { return s.east.Node.State().Service(registry.NewServiceKey("west", "", "tax")).Revision }
		before := revision()
		s.editLinks("1h", "prod")
		time.Sleep(10 * time.Second)
		s.says("status", 0, "west +l +public +live +1 +[0-9]+s +1h(?s:.*)west-prod +l +prod +live +1 +[0-9]+s +1h")
		if after := revision(); after != before {
			t.Errorf("the first mirror has changed from revision %d to %d", before, after)
		}
		s.Must("namespaces set prod --fallback west-prod -y")
		s.says("doctor", 0, "links +- +ok")
		s.Must("drain tax 127.2.0.3 --context west -n prod -y --wait")
		s.says("instances tax -n west-prod", 0, "disabled")
	})
}

func TestLinksFile_AShorterTTLCountsFromTheNextContact(t *testing.T) {
	withLinksFiles(t, "1h", func(t *testing.T, s twoSites) {
		s.west.Stop()
		time.Sleep(2 * time.Minute)
		s.editLinks("1m")
		time.Sleep(time.Minute)
		s.says("status", 0, "stale +1 .* 1h")
		s.west.Start()
		time.Sleep(15 * time.Second)
		s.says("status", 0, "live +1 .* 1m")
	})
}

func TestLinksFile_ADamagedFileChangesNothingAndDoctorSaysSo(t *testing.T) {
	withLinksFiles(t, "1m", func(t *testing.T, s twoSites) {
		for content, problem := range map[string]string{
			"":                       "has no link.*the links from before stay in use",
			"links:\n- name: l\n  s": "line [0-9]",
			"links: []":              "link l is removed, which needs a restart",
		} {
			s.write("east.yaml", content)
			s.says("doctor", 1, "links +n1 +FAIL +links-file east.yaml: .*"+problem)
			time.Sleep(30 * time.Second)
			s.says("status", 0, "west +l +public +live +1 ")
		}
		s.editLinks("1m")
		s.says("doctor", 0, "links +- +ok")
	})
}

func TestLinksFile_DoctorSaysHowToCorrectAMistypedNamespace(t *testing.T) {
	withLinksFiles(t, "1m", func(t *testing.T, s twoSites) {
		s.editLinks("1m", "prod")
		right, err := os.ReadFile("east.yaml")
		if err != nil {
			t.Fatal(err)
		}
		s.write("east.yaml", strings.Replace(string(right), "from: prod", "from: prdo", 1))
		time.Sleep(10 * time.Second)
		s.says("doctor", 1, "does not export namespace prdo(?s:.*)to correct or remove a mistyped one, edit the file and restart")
		s.neverSays("doctor", "namespaces set prdo")

		s.write("east.yaml", string(right))
		s.says("doctor", 1, "no longer mirrors prdo(?s:.*)undo the change, or .* restart")
		s.east.Stop()
		s.east.Start()
		time.Sleep(10 * time.Second)
		s.says("status", 0, "west-prod +l +prod +live +1 ")
	})
}

package backups

import (
	"regexp"
	"testing"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/internal/traffic/fallback"
)

func TestRestore_NamesTheFallbacksThatItSetsChangesOrRemoves(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s := newSite(t, nil)
		set := func(namespace string, sources ...string) {
			rule, _ := fallback.Parse(fallback.Scope{Namespace: namespace}, sources)
			s.commit(*rule)
		}
		prints := func(line, want string) {
			t.Helper()
			if r := s.Exec(line); !regexp.MustCompile(want).MatchString(r.Stdout + r.Stderr) {
				t.Errorf("%s: %+v", line, r)
			}
		}
		s.node.Must(t, "POST", "/instance", "namespaceId=dev&serviceName=pay&ip=127.0.0.1&port=80")
		set("a", "dev")
		set("b", "dev", "shared")
		s.Must("backup save $DIR/a")
		prints("backup inspect $DIR/a", `fallback +a to dev\nfallback +b to dev,shared\nfallback only +2 services(?s:.*)\na +0 `)
		set("b", "shared", "dev")
		set("c", "dev")
		prints("backup restore $DIR/a", `services +1 +1\n`)
		set("a")
		prints("backup restore $DIR/a", `WHAT\nset +the fallback of a to dev\nchange +the fallback of b from shared,dev to dev,shared\nremove +the fallback of c to dev\n`+
			`Warning: .*no available instance.*: c/DEFAULT_GROUP@@pay\n.*namespaces set c --fallback dev\nRestore`)
		s.Fails("backup verify --live $DIR/a", cli.ExitDiffers, "the fallback of c")
		s.Must("backup restore $DIR/a --yes --undo-file $DIR/undo")
		s.Must("backup verify --live $DIR/a")
	})
}

package migrate

import (
	"net/http"
	"testing"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

func TestImport_CopiesConfigsUnlessToldOtherwise(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		theirs, ours := startPair(t)
		theirs.publish("a", "1")
		sh, line := ours.shell(t), "import "+sourceURL(theirs.base)+fast
		for _, c := range []struct{ flags, want string }{
			{" --configs=false", "-"},
			{" --dry-run", "-"},
			{"", "1"},
		} {
			sh.Must(line + c.flags)
			if got := ours.contents("a"); got != c.want {
				t.Errorf("after import%s, clients get %q, want %q", c.flags, got, c.want)
			}
		}
		ours.publish("a", "2")
		sh.Must(line + " --overwrite")
		if got := ours.contents("a"); got != "2" {
			t.Errorf("--overwrite without --configs has undone an edit: clients get %q", got)
		}
	})
}

func TestImport_GoesOnWithoutConfigsOnlyIfTheSourceServesNone(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		theirs, ours := startPair(t)
		theirs.publish("a", "1")
		theirs.instance("POST", "db", "10.0.0.1", "&ephemeral=false")
		sh := ours.shell(t)
		importWhenConfigsGet := func(status int) string {
			return "import " + sourceURL(theirs.front(responding("/cs/configs", status, "no"))) + fast
		}
		sh.Fails(importWhenConfigsGet(http.StatusForbidden), cli.ExitDenied, "--configs=false")
		if got := ours.list("db"); len(got) != 0 {
			t.Errorf("a refused import has copied %v", got)
		}
		sh.Must(importWhenConfigsGet(http.StatusNotImplemented))
		if got := ours.list("db"); len(got) != 1 {
			t.Errorf("from a source without configurations, it has copied %v", got)
		}
	})
}

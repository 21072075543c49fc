package migrate

import (
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/server"
)

func TestImport_OfAllConfigsEndsTheWait(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		theirs, ours := startPair(t, func(o *server.Options) { o.AwaitConfigImport = true })
		theirs.publish("a", "1")
		sh, source := ours.shell(t), " "+sourceURL(theirs.base)+fast
		for _, line := range []string{"import --configs=false", "import --configs --dry-run", "import --configs -n public"} {
			if sh.Must(line + source); !strings.Contains(ours.contents("absent"), "not been imported") {
				t.Fatalf("%s has ended the wait", line)
			}
		}
		if v := verdictOf(sh, theirs.idleSource()); v.Safe {
			t.Error("safe while clients cannot publish")
		}
		sh.Must("import --configs" + source)
		if got := ours.contents("a", "absent"); got != "1 -" {
			t.Errorf("clients get %q", got)
		}
	})
}

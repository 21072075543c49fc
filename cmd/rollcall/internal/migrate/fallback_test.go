package migrate

import (
	"net/http"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

func TestMigration_DoesNotFollowAFallback(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		theirs, ours := startPair(t)
		source := sourceURL(theirs.front(func(_ http.ResponseWriter, r *http.Request) bool {
			if q := r.URL.Query(); strings.Contains(q.Get("serviceName"), "lent") && q.Get("namespaceId") != "dev" {
				t.Errorf("a borrowed name has reached the source: %s %s", r.Method, r.URL)
			}
			return false
		}))
		ours.instance("POST", "lent&namespaceId=dev", "a", lasting)
		ours.instance("POST", "web&namespaceId=dev", "b", lasting)
		theirs.must("POST", "/ns/service?serviceName=web&protectThreshold=0.5")
		theirs.instance("POST", "web", "b", lasting)
		sh := ours.shell(t)
		sh.Must("namespaces set public --fallback dev --yes")
		if out := sh.Must("import " + source); !strings.Contains(out, "+ service public/DEFAULT_GROUP@@web") {
			t.Errorf("the settings of a borrowed name are not imported: %s", out)
		}
		sh.Start("import --follow --linger 0s --settle 0s " + source + fast)
		ours.await("web", "b*1<nacos")
		theirs.await("lent&namespaceId=dev", "a*1<rollcall")
		sh.Must("compare --all " + source + fast)
		sh.Fails("compare --switch-off "+source+fast, cli.ExitDiffers, "0 other differences")
		ours.await("lent", "a*1")
		theirs.await("lent", "")
	})
}

package migrate

import (
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/server"
)

func TestImport_WorksWithOtherContextPaths(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		// The test's own requests go to BASE/nacos, so both paths end in that.
		theirs, first := startNode(t, func(o *server.Options) { o.ContextPath = "/a/nacos" })
		ours, _ := startNode(t, func(o *server.Options) { o.ContextPath = "/b/c/nacos" })
		t.Cleanup(func() { // before the leak check of the second cluster
			theirs.client.CloseIdleConnections()
			first.Stop()
		})
		sh := ours.shell(t)
		theirs.base, ours.base = theirs.base+"/a", ours.base+"/b/c"
		theirs.must("POST", "/ns/service?serviceName=web&protectThreshold=0.5")
		sh.Fails("import "+sourceURL(ours.base)+"/nacos", cli.ExitUsage, "the same rollcall cluster")
		sh.Must("import " + sourceURL(theirs.base) + "/nacos" + fast)
		if got := string(ours.must("GET", "/ns/service?serviceName=web")); !strings.Contains(got, `"protectThreshold":0.5`) {
			t.Errorf("imported %s", got)
		}
		theirs.instance("POST", "web", "a", lasting)
		ours.instance("POST", "web", "a", lasting)
		theirs.publish("a", "1")
		sh.Must("import --configs " + sourceURL(theirs.base) + "/nacos" + fast)
		sh.Must("compare --all --configs " + sourceURL(theirs.base) + "/nacos" + fast)
	})
}

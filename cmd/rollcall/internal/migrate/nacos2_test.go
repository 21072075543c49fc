package migrate

import (
	"testing"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/server"
)

func TestFollow_MirrorsAnAddressInBrackets(t *testing.T) {
	bothEditions(t, func(t *testing.T, theirs, ours side, source string) {
		theirs.instance("POST", "web", "%5B::1%5D", lasting)
		sh := ours.shell(t)
		sh.Until("compare --all "+source+fast, clitest.Prints(" [::1]:8080 "))
		ours.instance("POST", "job", "%5B::1%5D", lasting)
		sh.Start("import --follow --linger 0s --settle 0s " + source + fast)
		ours.await("web", "[::1]*1<nacos")
		theirs.await("job", "[::1]*1<rollcall")
		sh.Must("compare --all " + source + fast)

		theirs.instance("DELETE", "web", "%5B::1%5D", "")
		ours.await("web", "")
	})
}

func TestCompare_AServiceThatIsDownIsEqualWithV1Compat2(t *testing.T) {
	theirs, ours := startPair(t, func(o *server.Options) { o.V1Compat = "2" })
	theirs.must("POST", "/ns/instance?serviceName=db&ip=127.0.0.1&port=1&ephemeral=false&healthy=false")
	sh := ours.shell(t)
	source := sourceURL(theirs.front(asNacos3)) // v3 reports the real health, as the v1 routes of Nacos 2 do
	sh.Must("import " + source)
	ours.await("db", "127.0.0.1*1!")
	sh.Must("compare --all " + source + fast)
}

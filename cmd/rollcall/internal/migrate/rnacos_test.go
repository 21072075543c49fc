//go:build rnacos

package migrate

import (
	"cmp"
	"encoding/json"
	"net"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/migrate/nacos"
	"github.com/rollcall-io/rollcall/internal/testkit/freeport"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"
)

// startBesideRNacos starts a node, and the r-nacos of ROLLCALL_TEST_RNACOS or the PATH with login on.
func startBesideRNacos(t *testing.T) (sh *clitest.Shell, theirs, ours side, source string) {
	ours, _ = startNode(t)
	web, grpc := freeport.FreeAddress(t), freeport.FreeAddress(t)
	host, port, _ := net.SplitHostPort(web)
	_, grpcPort, _ := net.SplitHostPort(grpc)
	cmd := exec.CommandContext(t.Context(), cmp.Or(os.Getenv("ROLLCALL_TEST_RNACOS"), "rnacos"))
	cmd.Env = []string{
		"RNACOS_SDK_HOST=" + host, "RNACOS_HTTP_PORT=" + port, "RNACOS_GRPC_PORT=" + grpcPort,
		"RNACOS_HTTP_CONSOLE_PORT=0", "RNACOS_DATA_DIR=" + t.TempDir(), "RNACOS_ENABLE_OPEN_API_AUTH=true",
		"RNACOS_INIT_ADMIN_USERNAME=mover", "RNACOS_INIT_ADMIN_PASSWORD=secret",
		"RNACOS_API_LOGIN_ONE_MINUTE_LIMIT=100000", "RUST_LOG=error",
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Wait() }) // it is killed
	theirs = side{t: t, base: "http://" + web, client: ours.client}
	var login struct{ AccessToken string }
	if err := json.Unmarshal(theirs.must("POST", "/auth/login?username=mover&password=secret"), &login); err != nil {
		t.Fatal(err)
	}
	theirs.token, sh = login.AccessToken, ours.shell(t)
	t.Setenv(nacos.EnvPassword, "secret")
	return sh, theirs, ours, "nacos://mover@" + web
}

func TestRNacos_FleetMovesHalfWayAndBack(t *testing.T) {
	sh, theirs, ours, source := startBesideRNacos(t)
	moveHalfAndBack(t, sh, theirs, ours, source)
}

func TestRNacos_InheritedMarkRemovesNoClient(t *testing.T) {
	sh, theirs, ours, source := startBesideRNacos(t)
	for _, ip := range []string{"dies", "moves", "stays"} {
		ours.instance("POST", "web", ip, "&weight=2"+lasting)
	}
	sh.Start("import --follow --interval 500ms " + source)
	theirs.await("web", "dies*2<rollcall moves*2<rollcall stays*2<rollcall")
	ours.instance("POST", "web", "stays", lasting)
	ours.instance("DELETE", "web", "dies", "")
	ours.instance("DELETE", "web", "moves", "")
	theirs.instance("POST", "web", "moves", "&weight=3") // without metadata, so it keeps the mirror's
	wait.Within(t, 4*wait.Patience, "adoption and expiry", func() bool {
		got := theirs.shows("web")
		if !strings.Contains(got, "moves*3") || strings.Contains(ours.shows("web"), "dies") {
			t.Fatalf("r-nacos lists %s, rollcall %s", got, ours.shows("web"))
		}
		theirs.must("PUT", "/ns/instance/beat?port=8080&serviceName=web&ip=moves")
		return got == "moves*3 stays*1<rollcall"
	})
	ours.await("web", "moves*3<nacos stays*1")
}

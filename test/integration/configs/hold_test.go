package configs

import (
	"slices"
	"strings"
	"testing"

	"github.com/hashicorp/go-hclog"

	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/server"
)

func (c client) hold() response { return c.native("GET", "/configs/hold", "").has(200, "") }

// survivors are two applications that hold the content of db from a cluster that has lost its data.
// One polls over HTTP, and one listens over gRPC.
type survivors struct {
	client
	grpc *grpcclient.Client
}

func (s survivors) named(dataID string) grpcclient.Config {
	return grpcclient.Config{Group: s.group, DataID: dataID}
}

func survive(t *testing.T, polled, connected *cluster.Member) survivors {
	return survivors{newClient(t, polled), grpcclient.Dial(t, connected.Node.GRPC().Addr().String())}
}

func (s survivors) keepTheirCopies() {
	s.t.Helper()
	s.with(noWait).poll(s.line("db", "last copy")).is(200, "")
	if changed := s.grpc.ListenConfigs(s.named("db").Holding("last copy")); len(changed) > 0 {
		s.t.Fatalf("the gRPC client is sent to read %v, and then deletes its copy", changed)
	}
}

// areToldAfter checks that waiting listeners hear of db once end has run.
func (s survivors) areToldAfter(end func()) {
	s.t.Helper()
	polled := s.park(s.line("db", "last copy"))
	end()
	polled().is(200, s.changed("db"))
	if got := s.grpc.ConfigChanged(); got != s.named("db") {
		s.t.Errorf("the gRPC client is told of %v", got)
	}
}

func TestHold_AnEmptyClusterLeavesListenersTheirCopies(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		log := new(output)
		c := start(t, 3, func(o *server.Options) { o.Logger = hclog.New(&hclog.LoggerOptions{Output: log, Level: hclog.Warn}) })
		polled, connected := c.Followers()[0], c.Followers()[1]
		s := survive(t, polled, connected)
		s.keepTheirCopies()
		s.cannotRead("db")
		c.Until("the hold", func() bool { return s.on(c.Leader()).hold().at("set") == "true" })
		c.Until("a warning of each node", func() bool { return strings.Count(log.String(), "rollcall configs hold") == 3 })
		s.native("GET", "/diagnostics", "").has(200, `"configHold":true`)
		s.hold().shows("copies.0.dataId", "db")

		// Other keys come and go as usual, and the hold outlasts them and a restart.
		s.put("other", "1")
		s.delete(v1+s.key("other")).is(200, "true")
		polled.Stop()
		polled.Start()
		c.WaitReady()
		s.keepTheirCopies()
		s.poll(s.line("db", "last copy")+s.line("other", "1")).is(200, s.changed("other"))

		s.areToldAfter(func() { s.native("DELETE", "/configs/hold", "").has(200, "") })
		s.poll(s.line("db", "last copy")).is(200, s.changed("db"))
		s.hold().shows("set", "false")
	})
}

func TestHold_TheFirstListenerMayUseGRPCAndAPublishReachesIt(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := start(t, 3, nil)
		s := survive(t, c.Leader(), c.Followers()[0])
		if changed := s.grpc.ListenConfigs(s.named("db").Holding("last copy")); len(changed) > 0 {
			t.Fatalf("the first listener is sent to read %v", changed)
		}
		s.keepTheirCopies()
		s.areToldAfter(func() { s.put("db", "published again") })
	})
}

func TestHold_EndsWithARestore(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		lost := newClient(t, start(t, 1, nil).Leader())
		lost.put("other", "1")
		file := lost.native("GET", "/backup", "").Body

		c := start(t, 3, nil)
		s := survive(t, c.Leader(), c.Followers()[0])
		s.keepTheirCopies()
		s.areToldAfter(func() {
			if a, err := s.node.Call("POST", "/api/v1/backup/restore", file, "Content-Type: application/octet-stream"); a.Status != 200 {
				t.Fatalf("the restore: %+v, %v", a, err)
			}
		})
	})
}

func TestHold_IsNotSetByAListenerWithoutACopyNorOnAUsedCluster(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		m := start(t, 1, nil).Leader()
		s := survive(t, m, m)
		s.grpc.ListenConfigs(s.named("db").Holding(""))
		s.put("other", "1")
		if changed := s.grpc.ListenConfigs(s.named("db").Holding("stale")); !slices.Contains(changed, s.named("db")) {
			t.Error("a stale copy is left to its client")
		}
		s.hold().shows("set", "false")
	})
}

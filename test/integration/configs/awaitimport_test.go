package configs

import (
	"testing"

	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/server"
)

func TestAwaitImport_ClientsKeepTheirSnapshotsUntilTheHoldEnds(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := start(t, 3, func(o *server.Options) { o.AwaitConfigImport = true })
		polled := c.Followers()[0]
		s := survive(t, polled, c.Followers()[1])
		unavailable := func() {
			t.Helper()
			s.read("db").has(503, "not been imported")
			s.publish("db", "too early").has(503, "not been imported")
			s.get(v1+"?search=blur&dataId=&group=&pageNo=1&pageSize=9").has(503, "not been imported")
			if code, body := s.grpc.Code("ConfigQueryRequest", s.named("db").With(nil)); code != 400 {
				t.Errorf("gRPC does not send the client to its snapshot: %v", body)
			}
		}
		unavailable()
		s.native("GET", "/diagnostics", "").has(200, `"awaitsImport":true`)

		// A part of the import arrives before any listener. It is served, and the wait outlasts it and a restart.
		s.native("POST", "/configs/changes", `{"changes":[{"action":"publish","group":"`+s.group+`","dataId":"first","content":"1"}]}`).has(200, "")
		polled.Stop()
		polled.Start()
		c.WaitReady()
		s.holds("first", "1")
		unavailable()
		s.keepTheirCopies()

		s.areToldAfter(func() { s.on(c.Leader()).native("DELETE", "/configs/hold", "").has(200, "") })
		s.lacks("db")
		s.put("db", "new")
	})
}

func TestAwaitImport_ANodeThatJoinsAClusterInUseDoesNotWait(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		await := false
		c := start(t, 3, func(o *server.Options) { o.AwaitConfigImport = await })
		joiner := c.Followers()[0]
		s := newClient(t, joiner)
		s.put("db", "1")
		joiner.Stop()
		joiner.Wipe()
		await = true
		joiner.Start()
		c.WaitReady()
		s.lacks("other")
		s.put("db", "2")
		s.hold().shows("set", "false")
	})
}

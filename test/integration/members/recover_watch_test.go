package members

import (
	"fmt"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/server"
)

func TestRecover_ClientsOfTheLostEntriesGetTheFullList(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := cluster.Start(t, 3, nil)
		leader, survivor := c.Leader(), c.Followers()[0]
		orders := registry.NewServiceKey("", "", "orders")
		survivor.MustRegister("orders", "127.0.0.1", 1)
		survivor.Stop()
		for port := range 5 {
			leader.MustRegister("orders", "127.0.0.2", 1+port)
		}
		seen, stamp := leader.Node.State().Applied(), leader.Node.State().Service(orders).Stamp
		c.Stop()

		if _, err := server.Recover(survivor.Dir, false); err != nil {
			t.Fatal(err)
		}
		survivor.Start()
		for port := range 10 {
			survivor.MustRegister("other", "127.0.0.3", 1+port)
		}
		a, err := survivor.Call("GET", fmt.Sprint("/api/v1/watch?service=orders&wait=1s&index=", seen), "")
		if err != nil || !strings.Contains(a.Body, `"reset"`) || !strings.Contains(a.Body, "127.0.0.1") {
			t.Errorf("a watch from index %d gets %+v, %v", seen, a, err)
		}
		if s := survivor.Node.State().Service(orders); s.Stamp <= stamp || s.Revision <= seen {
			t.Errorf("stamp %d and revision %d after clients saw %d and %d", s.Stamp, s.Revision, stamp, seen)
		}
	})
}

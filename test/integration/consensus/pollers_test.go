package consensus

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

func TestCutOffNode_TurnsPollersAwayUntilItHasCaughtUp(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := cluster.Start(t, 3, nil)
		leader := c.Leader()
		away := c.Followers()[0]
		poll := func() cluster.Answer {
			a, err := away.Call(http.MethodGet, cluster.Nacos+"/instance/list?serviceName=orders&udpPort=5000&clientIP=127.0.0.1", "", "User-Agent: Nacos-Java-Client:v1.4.7")
			if err != nil {
				t.Fatal(err)
			}
			return a
		}
		leader.MustRegister("orders", "127.0.0.9", 80)
		c.Sync()
		poll()
		c.Isolate(away, cluster.Fault{Reset: true})
		leader.Must(t, http.MethodDelete, "/instance", "serviceName=orders&ip=127.0.0.9&port=80")
		time.Sleep(40 * time.Second)
		c.Isolate(away, cluster.Fault{Delay: 100 * time.Millisecond})
		var last cluster.Answer
		for range 200 {
			last = poll()
			if strings.Contains(last.Body, "127.0.0.9") {
				t.Fatalf("the poller gets the old list: %s", last.Body)
			}
			time.Sleep(50 * time.Millisecond)
		}
		if last.Status != http.StatusOK {
			t.Errorf("the node still responds %d %s", last.Status, last.Body)
		}
	})
}

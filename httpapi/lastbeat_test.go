package httpapi_test

import (
	"encoding/json"
	"net/http"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

// lastBeat was 0 in the catalog: the leader knows it, and the others ask.
func TestCatalog_LastBeatOnEveryNode(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := cluster.Start(t, 3, nil)
		started := time.Now().UnixMilli()
		c.Followers()[0].MustRegister("svc", "10.0.0.1", 80)
		c.Followers()[0].MustRegister("svc", "10.0.0.2", 80, "ephemeral=false")
		lastBeats := func(m *cluster.Member) map[string]int64 {
			a, err := m.Do(http.MethodGet, "/catalog/instances", "serviceName=svc&clusterName=DEFAULT&pageNo=1&pageSize=10")
			if err != nil || a.Status != http.StatusOK {
				return nil // a follower that has not seen the service yet
			}
			var page struct {
				List []struct {
					IP       string
					LastBeat int64
				}
			}
			if err := json.Unmarshal([]byte(a.Body), &page); err != nil {
				t.Fatal(err)
			}
			times := make(map[string]int64)
			for _, in := range page.List {
				times[in.IP] = in.LastBeat
			}
			return times
		}
		for _, m := range c.Members() {
			c.Until("the registration counts as a beat on every node", func() bool {
				at := lastBeats(m)["10.0.0.1"]
				return at >= started-100 && at <= time.Now().UnixMilli()+100
			})
			if got := lastBeats(m); got["10.0.0.2"] != 0 {
				t.Errorf("a persistent instance, which needs no beats: %v", got)
			}
		}
		before := lastBeats(c.Leader())["10.0.0.1"]
		c.Until("a beat moves it on every node", func() bool {
			if _, err := c.Followers()[1].Beat("svc", "10.0.0.1", 80); err != nil {
				return false
			}
			for _, m := range c.Members() {
				if lastBeats(m)["10.0.0.1"] <= before {
					return false
				}
			}
			return true
		})
	})
}

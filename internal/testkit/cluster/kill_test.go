package cluster

import (
	"net/http"
	"testing"

	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

func TestKill_HandsNothingOverAndKeepsTheFiles(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := Start(t, 3, nil)
		leader := c.Agreed()
		const path, instance = "/nacos/v1/ns/instance", "serviceName=s&ip=127.0.0.9&port=80&"
		leader.Must(t, http.MethodPost, path, instance+Lasting)
		for _, m := range c.Members() {
			m.Kill()
			for _, other := range c.Running() {
				if _, _, leads := other.Node.Raft().Leader(); leads && other != leader {
					t.Errorf("%s leads at once", other.ID)
				}
			}
		}
		for _, m := range c.Members() {
			m.Start()
		}
		c.WaitReady()
		c.Agreed().Must(t, http.MethodGet, path, instance)
	})
}

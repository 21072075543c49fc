package ai

import (
	"testing"
	"time"

	"google.golang.org/grpc"

	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/server"
)

// After the loss of its node, the Python SDK connects twice. The slower attempt closes the first connection some seconds later.
func TestPython_KeepsItsInstancesWhenItReplacesANewConnection(t *testing.T) {
	t.Run("with negotiation", func(t *testing.T) { replaceNewConnection(t, nil) })
	t.Run("without", func(t *testing.T) { replaceNewConnection(t, func(o *server.Options) { o.NoPythonNegotiation = true }) })
}

func replaceNewConnection(t *testing.T, tweak func(*server.Options)) {
	run(t, 3, tweak, func(t *testing.T, w world) {
		register := func(m *cluster.Member, service string) *grpcclient.Client {
			c := grpcclient.Open(t, m.Node.GRPC().Addr().String(), nil, grpc.WithUserAgent("grpc-python-asyncio/1.66.1"))
			c.OK("ServerCheckRequest", object{})
			c.SetUp(`{"clientVersion":"Nacos-Python-Client:v3.2.0","labels":{"module":"naming"},"abilityTable":{}}`)
			for range 2 { // the second finds the connection's own instance
				c.OK("InstanceRequest", object{"type": "registerInstance", "groupName": "G", "serviceName": service,
					"instance": object{"ip": "127.0.0.2", "port": 80, "weight": 1, "healthy": true, "enabled": true, "ephemeral": true}})
			}
			return c
		}
		listed := func(service string, want int) {
			t.Helper()
			if got := w.service("G", service).Len(); got != want {
				t.Errorf("%s has %d instances, want %d", service, got, want)
			}
		}
		lost := w.cluster.Followers()[0]
		register(lost, "replaces")
		register(lost, "exits-later")
		register(lost, "crashes")
		other := w.cluster.Followers()[1]
		survivor := register(other, "shared")
		time.Sleep(30 * time.Second) // until the first redo
		lost.Kill()
		first, second, sharing := register(other, "workers"), register(w.Member, "workers"), register(w.Member, "shared")
		for range 2 { // the second run takes over from the first, which was kept
			crashes := register(w.Member, "crashes")
			time.Sleep(time.Second)
			crashes.Close()
			time.Sleep(time.Second)
		}
		replaces, exitsLater, fresh := register(w.Member, "replaces"), register(w.Member, "exits-later"), register(w.Member, "fresh")

		worker := register(w.Member, "fresh") // on the same port
		time.Sleep(12 * time.Second)
		replaces.Close()
		fresh.Close()
		worker.Close()
		first.Close()
		time.Sleep(time.Second)
		second.Close()
		sharing.Close()
		time.Sleep(time.Second)
		survivor.Close()
		time.Sleep(10 * time.Second)
		exitsLater.Close()
		time.Sleep(time.Second)
		listed("fresh", 0)
		listed("crashes", 0)
		listed("workers", 0)
		listed("shared", 0)
		listed("exits-later", 0)
		time.Sleep(20 * time.Second) // until the next redo
		listed("replaces", 1)
		time.Sleep(80 * time.Second)
		if service := w.service("G", "replaces"); service != nil && service.Len() > 0 {
			t.Error("the instance stays although its client has not come back")
		}
	})
}

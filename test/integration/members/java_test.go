package members

import (
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/server"
)

// If its node stops during a health check, the Java SDK reconnects twice, and its redo may fall between the two.
func TestJava_KeepsItsInstanceWhenItReconnectsTwice(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		_, n1, n2, _ := startThree(t, func(o *server.Options) { o.GRPCAddr = "127.0.0.1:0" })
		register := func(m *cluster.Member, service string) *grpcclient.Client {
			c := grpcclient.Open(t, m.Node.GRPC().Addr().String(), nil)
			c.OK("ServerCheckRequest", grpcclient.Object{})
			c.SetUp(`{"clientVersion":"Nacos-Java-Client:v2.5.1","labels":{"module":"naming"},"abilityTable":{}}`)
			c.Register(service, "127.0.0.2")
			return c
		}
		register(n1, "twice")
		register(n1, "exits")
		time.Sleep(time.Minute)
		n1.Stop()
		twice, exits := register(n2, "twice"), register(n2, "exits")
		time.Sleep(time.Second)
		twice.Close()
		time.Sleep(3 * time.Second)
		exits.Close()
		time.Sleep(time.Second)
		if kept, gone := n2.Healthy("twice"), n2.Healthy("exits"); kept != 1 || gone != 0 {
			t.Errorf("%d instances of the client that reconnects, %d of the one that has exited", kept, gone)
		}
		time.Sleep(time.Minute)
		if n2.Healthy("twice") != 0 {
			t.Error("the instance stays although its client has not come back")
		}
	})
}

package requests

import (
	"testing"

	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/server"
)

func TestJavaShortConnections_CanBeTurnedOff(t *testing.T) {
	for off, want := range map[bool]string{false: "max=1", true: ""} {
		memnet.Test(t, func(t *testing.T) {
			c := cluster.StartCalm(t, 3, func(o *server.Options) { o.NoJavaShortConnections = off })
			got, err := c.Leader().Call("GET", "/nacos/v1/ns/instance/list?serviceName=orders", "", "User-Agent: Nacos-Java-Client:v1.4.7")
			if advice := got.Header.Get("Keep-Alive"); err != nil || advice != want {
				t.Errorf("turned off %t: Keep-Alive is %q, want %q: %v", off, advice, want, err)
			}
		})
	}
}

package grpc

import (
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

// Dubbo puts $ into names, and Spring Cloud Alibaba puts brackets around IPv6 addresses.
func TestNames_AHookOnAnotherNodeDrainsWhatGRPCRegistered(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		const service, ip = "providers:x.Outer$Api::", "[::1]"
		c := cluster.Start(t, 3, longTTL)
		holder, asked := c.Members()[0], c.Members()[1]
		c.Until("the newest feature level", func() bool { return holder.Node.State().FeatureLevel() == codec.Level })
		consumer := grpcclient.Dial(t, address(asked))
		consumer.Subscribe(service, "")
		grpcclient.Dial(t, address(holder)).OK("InstanceRequest", grpcclient.InstanceBody(service, "registerInstance", ip, 80))
		consumer.Told(service, ip)

		query := url.Values{"serviceName": {service}, "ip": {ip}, "port": {"80"}}.Encode()
		if a, err := asked.Call(http.MethodGet, "/nacos/v2/ns/instance?"+query, ""); err != nil || !strings.Contains(a.Body, `"ip":"[::1]"`) {
			t.Errorf("the instance over v2: %v, %v", a, err)
		}
		asked.Must(t, http.MethodPut, "/instance", query+"&enabled=false")
		consumer.Told(service)
	})
}

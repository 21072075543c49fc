package grpcapi_test

import (
	"bytes"
	"fmt"
	"strings"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/grpc/encoding/gzip"

	"github.com/rollcall-io/rollcall/internal/grpcapi/payload"
	"github.com/rollcall-io/rollcall/internal/grpcapi/transport"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
)

func TestAbuse_OversizedPartsAreRefusedAndKeepNothing(t *testing.T) {
	w := start(t, nil)
	c := w.dial()
	clusters := strings.Repeat("a,", 1000)
	for _, tc := range []struct{ kind, fields, want string }{
		{"ServiceListRequest", `"pageNo":2,"pageSize":"NaN"`, "no number"},
		{"SubscribeServiceRequest", `"subscribe":true,"clusters":"` + clusters + `"`, "the limit is 1024"},
		{"ServiceQueryRequest", `"cluster":"` + clusters + `"`, "the limit is 1024"},
		{"BatchInstanceRequest", `"instances":[` + strings.Repeat("{},", 20_000) + `{}]`, "20001 elements"},
		{"BatchInstanceRequest", `"instances":{}`, "where a list belongs"},
		{"NamingFuzzyWatchRequest", `"receivedGroupKeys":[` + strings.Repeat("0,", 20_000) + `0]`, "20001 elements"},
		{"InstanceRequest", `"instance":{"ip":"10.0.0.1` + strings.Repeat(" ", 70_000) + `"}`, "the limit is 65536"},
	} {
		answer, got := c.Call(tc.kind, `{"serviceName":"orders",`+tc.fields+`}`)
		if answer == "ErrorResponse" || got["errorCode"] != 400.0 || !contains(fmt.Sprint(got["message"]), tc.want) {
			t.Errorf("%s %.40s: %s %v, want a typed 400 with %q", tc.kind, tc.fields, answer, got, tc.want)
		}
	}
	if n := w.server.Status().Subscriptions; n != 0 || len(w.instances("orders")) != 0 {
		t.Errorf("%d subscriptions and instances %v are left", n, w.instances("orders"))
	}
	if _, err := c.Try(strings.Repeat("x", 100_000), nil); err == nil {
		t.Error("a type of 100,000 bytes was read")
	}
}

func TestAbuse_AGzipBombIsRefused(t *testing.T) {
	c := start(t, nil).dial()
	for size, accepted := range map[int]bool{transport.MaxUnzipped / 2: true, 2 * transport.MaxUnzipped: false} {
		in := &payload.Payload{Type: "HealthCheckRequest", Body: bytes.Repeat([]byte(" "), size)}
		err := c.Conn.Invoke(t.Context(), payload.MethodRequest, in, new(payload.Payload), grpc.UseCompressor(gzip.Name))
		if (err == nil) != accepted {
			t.Errorf("%d bytes compressed: %v", size, err)
		}
	}
}

// Dubbo names services after interfaces, with `$` for a nested one and `*` for any version.
func TestPublish_NamesWithPunctuationAreAccepted(t *testing.T) {
	c := start(t, nil).dial()
	for _, name := range []string{"providers:shop.Cart$Iface:*:", "team/orders"} {
		c.Register(name, "10.0.0.1")
		if list := c.Subscribe(name, ""); list["name"] != name || len(grpcclient.IPs(list)) != 1 {
			t.Errorf("%s: %v", name, list)
		}
	}
}

package grpcapi_test

import (
	"context"
	"fmt"
	"net"
	"net/netip"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"

	"github.com/rollcall-io/rollcall/internal/grpcapi"
	"github.com/rollcall-io/rollcall/internal/security/anonymous"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/internal/testkit/twogroups"
	"github.com/rollcall-io/rollcall/server"
)

// publicCalls says for each type of call whether it is served to everybody. None is administration.
var publicCalls = map[string]bool{
	"ServerCheckRequest": true, "HealthCheckRequest": true,

	"InstanceRequest": false, "BatchInstanceRequest": false, "PersistentInstanceRequest": false, "ServiceQueryRequest": false,
	"SubscribeServiceRequest": false, "ServiceListRequest": false, "NamingFuzzyWatchRequest": false,
	"ConfigQueryRequest": false, "ConfigPublishRequest": false, "ConfigRemoveRequest": false, "ConfigBatchListenRequest": false,
	"ConfigFuzzyWatchRequest": false,
	"QueryMcpServerRequest":   false, "ReleaseMcpServerRequest": false, "McpServerEndpointRequest": false,
	"QueryAgentCardRequest": false, "ReleaseAgentCardRequest": false, "AgentEndpointRequest": false, "BatchAgentEndpointRequest": false,
}

// dialFrom connects from an address of the network in memory. Each unary call has the given metadata.
func dialFrom(t *testing.T, node *server.Node, source string, pairs ...string) *grpcclient.Client {
	dialer := grpc.WithContextDialer(func(ctx context.Context, address string) (net.Conn, error) {
		return memnet.Current().DialFrom(ctx, netip.MustParseAddr(source), address)
	})
	headers := grpc.WithUnaryInterceptor(func(ctx context.Context, method string, in, out any, cc *grpc.ClientConn, next grpc.UnaryInvoker, o ...grpc.CallOption) error {
		return next(metadata.AppendToOutgoingContext(ctx, pairs...), method, in, out, cc, o...)
	})
	c := grpcclient.Open(t, node.GRPC().Addr().String(), nil, dialer, headers)
	c.SetUp(grpcclient.JavaSetup)
	return c
}

func TestEveryCall_WithoutCredentials(t *testing.T) {
	for name, mode := range map[string]struct {
		set        func(*server.Options)
		own, other bool
	}{
		"nothing set":  {func(*server.Options) {}, true, false},
		"--auth=false": {func(o *server.Options) { o.AuthOff = true }, true, true},
		"--auth":       {func(o *server.Options) { o.Auth = true }, false, false},
	} {
		t.Run(name, func(t *testing.T) {
			memnet.Test(t, func(t *testing.T) {
				node := cluster.Start(t, 1, func(o *server.Options) {
					o.TrustedProxies = []string{"127.0.0.9"}
					mode.set(o)
				}).Leader().Node
				advised := mode.own && !mode.other
				walkAnonymously(t, "loopback", dialFrom(t, node, "127.0.0.1"), mode.own, false)
				walkAnonymously(t, "another machine", dialFrom(t, node, "192.0.2.7"), mode.other, advised)
				walkAnonymously(t, "an impostor", dialFrom(t, node, "192.0.2.7", "x-forwarded-for", "127.0.0.1"), mode.other, advised)
				walkAnonymously(t, "a local proxy", dialFrom(t, node, "127.0.0.1", "x-forwarded-for", "127.0.0.1"), mode.other, advised)
				walkAnonymously(t, "a trusted proxy", dialFrom(t, node, "127.0.0.9"), mode.other, advised)
				walkAnonymously(t, "Istio's sidecar", dialFrom(t, node, "127.0.0.6"), mode.other, advised)
			})
		})
	}
}

// walkAnonymously makes one call of each type. advised says that a refusal must name both remedies.
func walkAnonymously(t *testing.T, from string, c *grpcclient.Client, served, advised bool) {
	aim := twogroups.Aim{Group: "g"}
	aim.Service, aim.DataID = "orders", "db.yaml"
	for _, kind := range grpcapi.CallTypes() {
		public, listed := publicCalls[kind]
		if !listed {
			t.Errorf("publicCalls has no row for %s", kind)
			continue
		}
		_, got := c.Call(kind, attempts(kind, aim, 80)[0])
		text := fmt.Sprint(got["message"])
		refused := got["errorCode"] == 403.0 && strings.Contains(text, "unknown user!")
		if refused == (public || served) {
			t.Errorf("%s from %s: %v", kind, from, got)
		}
		remedies := strings.Contains(text, "rollcall accounts create") && strings.Contains(text, "ROLLCALL_AUTH=false")
		if refused && remedies != advised {
			t.Errorf("%s from %s is refused with %q", kind, from, text)
		}
	}
}

func TestAnonymousConnection_EndsOnceItNeedsALogin(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		var allowance atomic.Uint32
		allowance.Store(uint32(anonymous.Use))
		w := startVirtual(t, func(o *grpcapi.Options) {
			o.Anonymous = func(netip.Addr, bool) anonymous.Allowance { return anonymous.Allowance(allowance.Load()) }
			o.Conn.MaxAnonymous = 1
		})
		idle, subscriber := w.dial(), w.dial()
		subscriber.Subscribe("orders", "")
		time.Sleep(2 * time.Second)
		if idle.Gone() || subscriber.Gone() {
			t.Fatal("a connection that needs no login was ended")
		}
		allowance.Store(uint32(anonymous.Nothing))
		time.Sleep(2 * time.Second)
		synctest.Wait()
		if !subscriber.Gone() {
			t.Error("the subscriber still gets pushes")
		}
	})
}

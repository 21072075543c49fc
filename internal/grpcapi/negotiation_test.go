package grpcapi_test

import (
	"context"
	"io"
	"net"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/rollcall-io/rollcall/internal/grpcapi"
	"github.com/rollcall-io/rollcall/internal/grpcapi/payload"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

const pythonAgent, javaAgent = "grpc-python-asyncio/1.66.1 grpc-c/43.0.0", "grpc-java-netty/1.64.2"

func TestServerCheck_WithholdsNegotiationFromPythonOnlyIfToldTo(t *testing.T) {
	for _, off := range []bool{false, true} {
		w := start(t, func(o *grpcapi.Options) { o.NoPythonNegotiation = off })
		for agent, want := range map[string]bool{pythonAgent: !off, javaAgent: true} {
			c := grpcclient.Open(t, w.server.Addr().String(), nil, grpc.WithUserAgent(agent))
			if got := c.OK("ServerCheckRequest", object{})["supportAbilityNegotiation"]; got != want {
				t.Errorf("%s, setting off %t: negotiation offered: %v", agent, off, got)
			}
		}
	}
}

func TestServerCheck_WaitsForNoOtherClientOfTheHost(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		w := startVirtual(t, nil)
		dialer := grpc.WithContextDialer(func(ctx context.Context, _ string) (net.Conn, error) { return w.memory.DialContext(ctx) })
		began := time.Now()
		for range 3 {
			grpcclient.Open(t, w.server.Addr().String(), nil, grpc.WithUserAgent(pythonAgent), dialer).OK("ServerCheckRequest", object{})
		}
		if took := time.Since(began); took >= 50*time.Millisecond {
			t.Errorf("three handshakes took %v of virtual time", took)
		}
	})
}

// The Python SDK leaves the connection of a failed negotiation open, and gives up its working one when that breaks.
func TestStream_ThatPythonNeverUsesEndsWithoutAnError(t *testing.T) {
	const python = `{"clientVersion":"Nacos-Python-Client:v3.2.0","labels":{"module":"naming"},"abilityTable":{}}`
	for name, c := range map[string]struct {
		setup       string
		calls, ends bool
	}{"unused": {python, false, true}, "used": {python, true, false}, "Java": {grpcclient.JavaSetup, false, false}} {
		t.Run(name, func(t *testing.T) {
			memnet.Test(t, func(t *testing.T) {
				w := startVirtual(t, nil)
				client := grpcclient.Open(t, w.server.Addr().String(), nil, grpc.WithUserAgent(pythonAgent),
					grpc.WithContextDialer(func(ctx context.Context, _ string) (net.Conn, error) { return w.memory.DialContext(ctx) }))
				client.OK("ServerCheckRequest", object{})
				// A deadline would reach the node too, which would then close the connection at the same moment.
				ctx, cancel := context.WithCancel(t.Context())
				defer cancel()
				time.AfterFunc(time.Minute, cancel)
				stream, err := client.API.Stream(ctx)
				if err != nil {
					t.Fatal(err)
				}
				_ = stream.Send(&payload.Payload{Type: "ConnectionSetupRequest", Body: []byte(c.setup)}) // Recv reports a failure
				if c.calls {
					client.OK("HealthCheckRequest", object{})
				}
				began := time.Now()
				for err == nil {
					var p *payload.Payload
					if p, err = stream.Recv(); err == nil && p.Type == "ClientDetectionRequest" {
						_ = stream.Send(&payload.Payload{Type: "ClientDetectionResponse", Body: []byte(`{"resultCode":200}`)})
					}
				}
				if took := time.Since(began); took < 40*time.Second {
					t.Errorf("the stream ended after %v, before a redo can have come", took)
				}
				if c.ends && err != io.EOF || !c.ends && (ctx.Err() == nil || status.Code(err) != codes.Canceled) {
					t.Errorf("the stream ended with %v", err)
				}
				if c.ends { // a client whose event loop was blocked all that time
					client.Register("orders", "10.0.0.1")
				}
				if time.Sleep(time.Second); w.server.Connected() > 0 {
					t.Error("the node keeps the connection")
				}
				if c.ends {
					same(t, "what a late call has registered", w.instances("orders"), "10.0.0.1")
				}
			})
		})
	}
}

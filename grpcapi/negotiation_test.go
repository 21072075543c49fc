package grpcapi_test

import (
	"context"
	"io"
	"net"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/rollcall-io/rollcall/grpcapi"
	"github.com/rollcall-io/rollcall/grpcapi/payload"
	"github.com/rollcall-io/rollcall/test/grpcclient"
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

// checkedAfter has some clients begin a handshake at once, and returns when each had its response, in order.
func checkedAfter(t *testing.T, agent string, clients int, setUp bool) (waits []time.Duration) {
	synctest.Test(t, func(t *testing.T) {
		w := startConfigs(t, nil)
		waits = make([]time.Duration, clients)
		dialer := grpc.WithContextDialer(func(ctx context.Context, _ string) (net.Conn, error) { return w.memory.DialContext(ctx) })
		var all sync.WaitGroup
		begun := time.Now()
		for i := range clients {
			c := grpcclient.Open(t, w.server.Addr().String(), nil, grpc.WithUserAgent(agent), dialer)
			all.Go(func() {
				if _, err := c.Try("ServerCheckRequest", []byte("{}")); err != nil {
					t.Error(err)
				}
				if waits[i] = time.Since(begun); setUp {
					c.SetUp(grpcclient.JavaSetup)
				}
			})
		}
		all.Wait()
	})
	slices.Sort(waits)
	return waits
}

func TestServerCheck_PythonHandshakesOfOneHostDoNotOverlap(t *testing.T) {
	const gap, patience = 50 * time.Millisecond, 1100 * time.Millisecond
	if waits := checkedAfter(t, pythonAgent, 3, true); waits[0] >= gap || waits[1]-waits[0] < gap || waits[2]-waits[1] < gap || waits[2] > 3*gap {
		t.Errorf("three handshakes began after %v", waits)
	}
	if waits := checkedAfter(t, javaAgent, 3, true); waits[2] >= gap {
		t.Errorf("Java waited: %v", waits)
	}
	if waits := checkedAfter(t, pythonAgent, 60, true); waits[59] > patience {
		t.Errorf("a long line took %v, and the SDK gives up after 3 s", waits[59])
	}
	if waits := checkedAfter(t, pythonAgent, 2, false); waits[1] > patience {
		t.Errorf("a client that never sets up has held another for %v", waits[1])
	}
}

func TestServerCheck_AConnectionJoinsOnlyOneLine(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := startConfigs(t, nil)
		dialer := grpc.WithContextDialer(func(ctx context.Context, _ string) (net.Conn, error) { return w.memory.DialContext(ctx) })
		check := func(reported ...string) time.Duration {
			c, begun := grpcclient.Open(t, w.server.Addr().String(), nil, grpc.WithUserAgent(pythonAgent), dialer), time.Now()
			for _, ip := range reported {
				if _, err := c.API.Request(t.Context(), &payload.Payload{Type: "ServerCheckRequest", ClientIP: ip, Body: []byte("{}")}); err != nil {
					t.Fatal(err)
				}
			}
			return time.Since(begun)
		}
		free := func(host string) bool {
			check("10.0.0.1", host)
			return check(host) < 50*time.Millisecond
		}
		// Any one of these may share the first host's line by chance.
		if !slices.ContainsFunc([]string{"10.0.0.2", "10.0.0.3", "10.0.0.4"}, free) {
			t.Error("a connection has held up the second host that it named")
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
			synctest.Test(t, func(t *testing.T) {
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

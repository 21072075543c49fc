package grpcapi_test

import (
	"encoding/binary"
	"fmt"
	"net"
	"runtime"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/grpcapi/payload"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
)

// frame appends an HTTP/2 frame.
func frame(b []byte, kind, flags byte, stream uint32, body []byte) []byte {
	n := len(body)
	b = append(b, byte(n>>16), byte(n>>8), byte(n), kind, flags)
	return append(binary.BigEndian.AppendUint32(b, stream), body...)
}

// idleClient is a connection with an open stream, made by hand: a client of grpc-go in the
// same process would be measured too. It reads nothing.
func idleClient(tb testing.TB, address string) {
	tb.Helper()
	c, err := net.Dial("tcp", address)
	if err != nil {
		tb.Fatal(err)
	}
	tb.Cleanup(func() { _ = c.Close() })
	var headers []byte
	for _, h := range [][2]string{{":method", "POST"}, {":scheme", "http"}, {":path", payload.MethodStream}, {":authority", "x"},
		{"content-type", "application/grpc"}, {"te", "trailers"}} {
		headers = append(headers, 0, byte(len(h[0])))
		headers = append(append(headers, h[0]...), byte(len(h[1])))
		headers = append(headers, h[1]...)
	}
	setup := (&payload.Payload{Type: "ConnectionSetupRequest", ClientIP: "10.1.2.3", Body: []byte(grpcclient.GoSetup)}).Append(nil)
	out := []byte("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n")
	out = frame(out, 4, 0, 0, nil)     // SETTINGS
	out = frame(out, 4, 1, 0, nil)     // their acknowledgement
	out = frame(out, 1, 4, 1, headers) // HEADERS
	out = frame(out, 0, 0, 1, append(binary.BigEndian.AppendUint32([]byte{0}, uint32(len(setup))), setup...))
	if _, err := c.Write(out); err != nil {
		tb.Fatal(err)
	}
}

func inUse() uint64 {
	runtime.GC()
	runtime.GC()
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return m.HeapInuse + m.StackInuse
}

// BenchmarkIdleConnection shows what an idle connection costs in memory, heap and stacks.
func BenchmarkIdleConnection(b *testing.B) {
	const connections = 2000
	for b.Loop() {
		w := start(b, nil)
		before := inUse()
		for range connections {
			idleClient(b, w.server.Addr().String())
		}
		w.until("connections", func() bool { return w.server.Status().Connections == connections })
		b.ReportMetric(float64(inUse()-before)/connections, "B/conn")
	}
}

// BenchmarkSubscription shows what one more subscription of a connection costs in heap, with its first push acknowledged.
func BenchmarkSubscription(b *testing.B) {
	const clients, services = 200, 100
	heap := func() float64 {
		time.Sleep(3 * time.Second) // for the pushes
		runtime.GC()
		runtime.GC()
		var m runtime.MemStats
		runtime.ReadMemStats(&m)
		return float64(m.HeapAlloc)
	}
	for b.Loop() {
		w := start(b, nil)
		all := make([]*grpcclient.Light, clients)
		subscribe := func(first int) {
			for _, c := range all {
				for i := range services {
					if _, err := c.Call("SubscribeServiceRequest", fmt.Appendf(nil, `{"serviceName":"s%d","subscribe":true}`, first+i)); err != nil {
						b.Fatal(err)
					}
				}
			}
		}
		for i := range all {
			c, err := grpcclient.DialLight(grpcclient.LightOptions{Addr: w.server.Addr().String(), Module: "naming", Timeout: time.Minute})
			if err != nil {
				b.Fatal(err)
			}
			b.Cleanup(c.Close)
			all[i] = c
		}
		subscribe(0)
		before := heap()
		subscribe(services)
		b.ReportMetric((heap()-before)/clients/services, "B/subscription")
	}
}

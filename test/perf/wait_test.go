package perf

import (
	"fmt"
	"net/http"
	"sync/atomic"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/testkit/turns"
	"github.com/rollcall-io/rollcall/test/e2e/nodes"
	"github.com/rollcall-io/rollcall/test/grpcclient"
)

// BenchmarkWait drains an instance for 5,000 gRPC subscribers on three nodes, and prints how long after the last push a wait ends.
func BenchmarkWait(b *testing.B) {
	const subscribers, rounds = 5000, 11
	c := nodes.New(b, binary(b), 3)
	for _, n := range c.Nodes() {
		n.GRPC = c.FreeAddress()
		n.Start()
	}
	c.WaitReady(c.Nodes()...)
	via := c.Followers()[0]
	for port := range 10 {
		via.MustRegister(nodes.Instance{Service: "shop", IP: "127.0.0.2", Port: port + 1}.Lasting())
	}
	var lastPush atomic.Int64
	for i := range subscribers {
		conn, err := grpcclient.DialLight(grpcclient.LightOptions{Addr: c.Nodes()[i%3].GRPC, Module: "naming", Timeout: time.Minute,
			Pushed: func(string, []byte) { lastPush.Store(time.Now().UnixNano()) }})
		if err != nil {
			b.Fatal(err)
		}
		b.Cleanup(conn.Close)
		if _, err := conn.Call("SubscribeServiceRequest", []byte(`{"serviceName":"shop","groupName":"DEFAULT_GROUP","subscribe":true}`)); err != nil {
			b.Fatal(err)
		}
	}
	var whole, after turns.Series
	for round := range rounds {
		time.Sleep(2 * time.Second)
		began := time.Now()
		method := []string{http.MethodPut, http.MethodDelete}[round%2]
		if a, err := via.Native(b.Context(), method, "/drain?service=shop&ip=127.0.0.2&port=1", ""); err != nil || a.Status != http.StatusOK {
			b.Fatal(a, err)
		}
		terms := []string{"&instance=127.0.0.2:1", ""}[round%2]
		var r apiv1.Rollout
		if err := via.Get(b.Context(), "/subscribers/wait?service=shop&timeout=10s"+terms, &r); err != nil || !r.Done || r.Total != subscribers {
			b.Fatalf("%d of %d, incomplete: %v, error: %v", r.Current, r.Total, r.Incomplete, err)
		}
		whole.Add(millis(time.Since(began)))
		after.Add(millis(time.Since(time.Unix(0, lastPush.Load()))))
	}
	fmt.Printf("the wait ended %s ms after the drain began, and %s ms after the last push\n", whole.Text(0), after.Text(0))
	b.ReportMetric(0, "ns/op")
}

package simulation

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"strings"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/internal/system/clock"
	"github.com/rollcall-io/rollcall/internal/system/sockets"
	"github.com/rollcall-io/rollcall/internal/testkit/judge"
	"github.com/rollcall-io/rollcall/internal/testkit/sdkmodel/light"
)

// shareRefused counts the hogs that met the end of a share, which shows that it was full.
const shareRefused = "a full share refuses a client"

// hog takes memory of a node until ctx ends, and reports whether it was refused more.
type hog func(ctx context.Context, from netip.Addr, node int) (refused bool)

// crowd sends hogs from several hosts, since one client gets only four fifths of what is free.
func crowd(h hog) func(*world, target) func() {
	return func(w *world, t target) func() {
		ctx, cancel := context.WithCancel(context.Background())
		var hogs sync.WaitGroup
		for i := range 3 {
			host := w.network.newHost()
			hogs.Go(func() {
				if clock.Sleep(ctx, time.Duration(i)*300*time.Millisecond) && h(ctx, host, t.victim.index) {
					w.story.count(shareRefused)
				}
			})
		}
		began := time.Now()
		return inOrder(cancel, hogs.Wait, func() { w.timeline.crowded = append(w.timeline.crowded, judge.Span{From: began, To: time.Now()}) })
	}
}

// holdBodies begins large requests and never finishes them.
func holdBodies(ctx context.Context, from netip.Addr, node int) bool {
	const size, sent = 900 << 10, 200 << 10
	var refusals sync.Map
	var requests sync.WaitGroup
	for range 6 {
		requests.Go(func() {
			dialer := sockets.Dialer{LocalAddr: net.TCPAddrFromAddrPort(netip.AddrPortFrom(from, 0))}
			conn, err := dialer.DialContext(ctx, "tcp", httpAddr(node))
			if err != nil {
				return
			}
			defer conn.Close()
			defer context.AfterFunc(ctx, func() { conn.Close() })()
			fmt.Fprintf(conn, "POST /nacos/v1/cs/configs?accessToken=%s HTTP/1.1\r\nHost: node\r\nContent-Length: %d\r\n\r\n%s", adminToken(), size, strings.Repeat("x", sent))
			if response, _ := io.ReadAll(conn); strings.Contains(string(response), "memory") {
				refusals.Store(conn, true)
			}
		})
	}
	requests.Wait()
	for range refusals.Range {
		return true
	}
	return false
}

// holdSubscriptions subscribes until it is refused. Long filters make few subscriptions enough.
func holdSubscriptions(ctx context.Context, from netip.Addr, node int) bool {
	conn, err := light.Dial(ctx, light.LightOptions{Addr: grpcAddr(node), Module: "naming", Source: from, Token: adminToken, Timeout: 3 * time.Second})
	if err != nil {
		return false
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, conn.Close)()
	for i := 0; err == nil; i++ {
		_, err = conn.Call("SubscribeServiceRequest", fmt.Appendf(nil,
			`{"module":"naming","namespace":"public","groupName":"hog","serviceName":"%0500d","subscribe":true,"clusters":%q}`, i, strings.Repeat("c", 1000)))
	}
	<-ctx.Done()
	return errors.Is(err, light.ErrRefused) && strings.Contains(err.Error(), "memory")
}

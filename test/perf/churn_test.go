package perf

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/rollcall-io/rollcall/internal/system/sockets"
	"github.com/rollcall-io/rollcall/internal/testkit/harness"
	"github.com/rollcall-io/rollcall/internal/testkit/sdkmodel/light"
)

const (
	// lifetime is how long a connection, an instance or a configuration of the churn stays.
	lifetime = 15 * time.Second
	// churnTimeout bounds a call of the churn.
	churnTimeout = 10 * time.Second
	// Some services and configurations last, and see ever new instances and contents.
	lastingServices, lastingConfigs = 20, 10
	// metadataSize makes HTTP instances fill the events for watches, and the log its segments.
	metadataSize = 4000
	// maxLives bounds the lives of one kind at a time; more count as failures.
	maxLives = 2000
	// printedFailures is how many failures of a run are printed.
	printedFailures = 20
)

// churnNode is a node under churn, in real or virtual time. Its addresses are host:port.
type churnNode struct{ id, http, grpc, dir string }

// churn begins short lives at fixed rates. Life n of a kind uses names and an address that no other has used.
type churn struct {
	to            []churnNode
	ctx           context.Context // ends with the churn
	lives, failed atomic.Int64
	hosts         atomic.Int64   // addresses so far
	gateways      []*light.Light // one for each node
}

// startChurn multiplies the rates by pace. stop ends all lives and waits for them.
func startChurn(tb testing.TB, to []churnNode, pace float64) (c *churn, stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	c = &churn{to: to, ctx: ctx}
	tb.Cleanup(cancel)
	for _, n := range to {
		conn, err := light.Dial(ctx, light.LightOptions{Addr: n.grpc, Module: "naming", Application: "gateway", Timeout: churnTimeout})
		if err != nil {
			tb.Fatal(err)
		}
		tb.Cleanup(conn.Close)
		c.gateways = append(c.gateways, conn)
	}
	var group sync.WaitGroup
	// At these rates a second, the timeline, the events for watches, the outages and the deleted configurations fill
	// within 45 minutes.
	for _, kind := range []struct {
		rate float64
		life func(*visitor)
	}{
		{3, (*visitor).application}, {1, (*visitor).listener}, {7.5, (*visitor).httpInstance}, {6, (*visitor).passingConfig}, {1, (*visitor).republish},
		{1, (*visitor).gatewayRoute}, {1, (*visitor).aiProvider}, {1, (*visitor).persistentInstance}, {1, (*visitor).watcher}, {0.05, (*visitor).operator},
	} {
		group.Go(func() {
			c.repeat(time.Duration(float64(time.Second)/(kind.rate*pace)), func(n int) error { return c.visit(n, kind.life) })
		})
	}
	return c, func() { cancel(); group.Wait() }
}

func (c *churn) repeat(every time.Duration, life func(n int) error) {
	var group errgroup.Group
	group.SetLimit(maxLives)
	ticker := time.NewTicker(every)
	defer ticker.Stop()
	for n := 0; c.ctx.Err() == nil; n++ {
		if !group.TryGo(func() error { c.note(life(n)); return nil }) {
			c.note(errors.New("too many lives have not ended"))
		}
		select {
		case <-c.ctx.Done():
		case <-ticker.C:
		}
	}
	_ = group.Wait() // note has taken the errors
}

func (c *churn) note(err error) {
	if c.lives.Add(1); err != nil && c.failed.Add(1) <= printedFailures {
		fmt.Println("failed:", err)
	}
}

// visitor is the client of life n of a kind, on a host of its own. After a failed call it makes no other.
type visitor struct {
	*churn
	n     int
	ip    string
	http  *http.Client
	conns []*light.Light
	err   error
}

func (c *churn) visit(n int, life func(*visitor)) error {
	v := &visitor{churn: c, n: n, ip: loopback(int(c.hosts.Add(1)))}
	dialer := &sockets.Dialer{LocalAddr: net.TCPAddrFromAddrPort(netip.AddrPortFrom(netip.MustParseAddr(v.ip), 0))}
	v.http = &http.Client{Timeout: lifetime + churnTimeout, Transport: &http.Transport{DialContext: dialer.DialContext, DisableCompression: true}}
	defer v.http.CloseIdleConnections()
	life(v)
	for _, conn := range v.conns {
		conn.Close()
	}
	return v.err
}

func (v *visitor) node() churnNode { return v.to[v.n%len(v.to)] }

func (v *visitor) name(kind string) string { return fmt.Sprint(kind, "-", v.n) }

// stay is false if the life has failed or the churn has ended.
func (v *visitor) stay(d time.Duration) bool { return v.err == nil && sleep(v.ctx.Done(), d) }

// dial connects as Java, or one time in four as Python.
func (v *visitor) dial(module string) (conn *light.Light) {
	o := light.LightOptions{Addr: v.node().grpc, Module: module, Application: v.name(module), Source: netip.MustParseAddr(v.ip), Timeout: churnTimeout}
	if v.n%4 == 1 {
		o.Version = "Nacos-Python-Client:v3.2.0"
	}
	if v.err == nil {
		if conn, v.err = light.Dial(context.Background(), o); v.err == nil {
			v.conns = append(v.conns, conn)
		}
	}
	return conn
}

// call takes the fields of a JSON object.
func (v *visitor) call(conn *light.Light, kind, fields string, args ...any) {
	if v.err == nil {
		if _, err := conn.Call(kind, fmt.Appendf(nil, "{"+fields+"}", args...)); err != nil {
			v.err = fmt.Errorf("%s: %w", kind, err)
		}
	}
}

func (v *visitor) send(method, path string, query url.Values) {
	v.sendTo(v.node(), method, path, query, "")
}

func (v *visitor) sendTo(n churnNode, method, path string, query url.Values, body string, headers ...string) {
	if v.err == nil {
		_, err := harness.Fetch(context.Background(), v.http, method, "http://"+n.http+path+"?"+query.Encode(), body,
			append(headers, "User-Agent", "Nacos-Java-Client:v1.4."+v.name("7"))...)
		if err != nil {
			v.err = fmt.Errorf("%s %s on %s: %.300s", method, path, n.id, strings.ReplaceAll(err.Error(), query.Encode(), ""))
		}
	}
}

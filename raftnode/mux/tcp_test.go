package mux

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

	"github.com/hashicorp/go-hclog"
)

// silentIP responds to no packet.
const silentIP = "127.0.0.9"

// slowNetwork has one peer, which listens at the last address of its name.
type slowNetwork struct {
	delay   atomic.Int64 // of a lookup
	ips     atomic.Pointer[[]string]
	failure atomic.Pointer[net.DNSError]
	lookups atomic.Int32 // under way
}

func (n *slowNetwork) set(delay time.Duration, ips ...string) {
	n.delay.Store(int64(delay))
	n.ips.Store(&ips)
}

func (n *slowNetwork) LookupNetIP(ctx context.Context, _, host string) (ips []netip.Addr, _ error) {
	n.lookups.Add(1)
	defer n.lookups.Add(-1)
	select {
	case <-ctx.Done():
		return nil, &net.DNSError{Name: host, IsTimeout: true}
	case <-time.After(time.Duration(n.delay.Load())):
	}
	if err := n.failure.Load(); err != nil {
		return nil, err
	}
	for _, ip := range *n.ips.Load() {
		ips = append(ips, netip.MustParseAddr(ip))
	}
	return ips, nil
}

func (n *slowNetwork) DialContext(ctx context.Context, _, address string) (net.Conn, error) {
	host, _, _ := net.SplitHostPort(address)
	if ctx.Err() != nil {
		return nil, &net.DNSError{Name: host, IsTimeout: true}
	}
	if ips := *n.ips.Load(); host == "peer" {
		if _, err := n.LookupNetIP(ctx, "ip", host); err != nil {
			return nil, &net.OpError{Op: "dial", Err: err}
		}
	} else if host == silentIP {
		<-ctx.Done()
		return nil, ctx.Err()
	} else if host != ips[len(ips)-1] {
		return nil, fmt.Errorf("nobody listens at %s", address)
	}
	conn, _ := net.Pipe()
	return conn, nil
}

func startSlow(t *testing.T, delay time.Duration, ips ...string) (*slowNetwork, *tcpDialer) {
	n := new(slowNetwork)
	n.set(delay, ips...)
	d := newTCPDialer(n, hclog.NewNullLogger())
	t.Cleanup(d.close)
	return n, d
}

// reach dials again and again as a node does, and returns how long it took to connect, at most a minute.
func reach(d *tcpDialer) time.Duration {
	began := time.Now()
	for time.Since(began) < time.Minute {
		ctx, cancel := context.WithTimeout(context.Background(), dialTimeout)
		_, err := d.dial(ctx, "peer:7848")
		cancel()
		if err == nil {
			break
		}
		time.Sleep(500 * time.Millisecond)
	}
	return time.Since(began)
}

func TestTCPDialer_ReachesAPeerWhoseLookupTakesLongerThanADial(t *testing.T) {
	for _, ips := range [][]string{{"127.0.0.2"}, {"::1", "127.0.0.2"}} {
		synctest.Test(t, func(t *testing.T) {
			_, d := startSlow(t, 5*time.Second, ips...)
			if took := reach(d); took > 8*time.Second {
				t.Errorf("%v: the first connection took %v", ips, took)
			}
			expired, cancel := context.WithTimeout(t.Context(), 0)
			defer cancel()
			if _, err := d.dial(expired, "peer:7848"); err == nil {
				t.Errorf("%v: a dial without time succeeded", ips)
			}
			if took := reach(d); took != 0 {
				t.Errorf("%v: the second connection took %v", ips, took)
			}
			time.Sleep(2 * slowLookupTTL)
			if took := reach(d); took < 5*time.Second || took > 8*time.Second {
				t.Errorf("%v: a connection after the TTL took %v, want one new lookup", ips, took)
			}
		})
	}
}

func TestTCPDialer_FollowsAPeerThatMovedAfterASlowLookup(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n, d := startSlow(t, 5*time.Second, "127.0.0.2")
		reach(d)
		n.set(0, "127.0.0.3")
		if took := reach(d); took > time.Second {
			t.Errorf("the new address was reached after %v", took)
		}
	})
}

// The old address may still take connections, and belong to somebody else.
func TestTCPDialer_CachesNoQuickLookup(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const delay = 100 * time.Millisecond
		_, d := startSlow(t, delay, "127.0.0.2")
		short, cancel := context.WithTimeout(t.Context(), delay/2)
		defer cancel()
		if _, err := d.dial(short, "peer:7848"); err == nil {
			t.Fatal("the dial outlasted its deadline")
		}
		time.Sleep(time.Second)
		if took := reach(d); took != delay {
			t.Errorf("the next dial took %v, want its own lookup", took)
		}
	})
}

func TestDial_LooksTheNameUpAgainWhenTheHandshakeFails(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := new(slowNetwork)
		n.set(5*time.Second, "127.0.0.2")
		m := New(Options{Secret: secret, Self: func() Identity { return Identity{Node: "a"} }})
		defer m.Close()
		m.tcp.network = n
		reach(m.tcp)
		if _, err := m.Dial(t.Context(), RPC, "peer:7848", Identity{}); err == nil || !strings.HasPrefix(err.Error(), "greet") {
			t.Fatalf("dialling a host that takes connections and says nothing: %v", err)
		}
		if took := reach(m.tcp); took != 0 {
			t.Errorf("the next connection took %v, although the address may be right", took)
		}
		n.set(5*time.Second, "127.0.0.3")
		time.Sleep(6 * time.Second)
		if took := reach(m.tcp); took != 0 {
			t.Errorf("the new address was reached after %v, want the result of a new lookup", took)
		}
	})
}

func TestTCPDialer_KeepsAnAddressUnlessTheNameIsGone(t *testing.T) {
	for _, failure := range []*net.DNSError{{Err: "server misbehaving", IsTemporary: true}, {Err: "no such host", IsNotFound: true}} {
		synctest.Test(t, func(t *testing.T) {
			n, d := startSlow(t, 5*time.Second, "127.0.0.2")
			var log strings.Builder
			d.log = hclog.New(&hclog.LoggerOptions{Output: &log})
			reach(d)
			n.failure.Store(failure)
			d.refresh("peer:7848")
			d.lookups.Wait()
			if !strings.Contains(log.String(), failure.Err) {
				t.Errorf("%q is not in the log: %s", failure.Err, &log)
			}
			if kept := reach(d) == 0; kept == failure.IsNotFound {
				t.Errorf("after %q, the address is kept: %t", failure.Err, kept)
			}
		})
	}
}

func TestTCPDialer_PausesAfterAFailedLookup(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n, d := startSlow(t, 5*time.Second, "127.0.0.2")
		var log strings.Builder
		d.log = hclog.New(&hclog.LoggerOptions{Output: &log})
		reach(d)
		n.set(0, "127.0.0.2")
		n.failure.Store(&net.DNSError{Err: "server misbehaving", IsTemporary: true})
		for range 90 {
			d.refresh("peer:7848")
			time.Sleep(100 * time.Millisecond)
		}
		d.close()
		if got := strings.Count(log.String(), "misbehaving"); got != 2 {
			t.Errorf("%d failed lookups in 9 s, want 2", got)
		}
	})
}

func TestTCPDialer_SharesAShortDeadlineAmongTheAddresses(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, d := startSlow(t, 5*time.Second, silentIP, "127.0.0.2")
		reach(d)
		short, cancel := context.WithTimeout(t.Context(), dialTimeout/4)
		defer cancel()
		if _, err := d.dial(short, "peer:7848"); err != nil {
			t.Errorf("the second address was not reached: %v", err)
		}
	})
}

func TestTCPDialer_LeavesOneLookupBehindUntilItIsClosed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n, d := startSlow(t, time.Hour, "127.0.0.2")
		reach(d)
		if got := n.lookups.Load(); got != 1 {
			t.Errorf("%d lookups go on after a minute of dials, want 1", got)
		}
		began := time.Now()
		d.close()
		if took := time.Since(began); took != 0 {
			t.Errorf("closing took %v", took)
		}
		reach(d)
		if got := n.lookups.Load(); got != 0 {
			t.Errorf("%d lookups go on after closing", got)
		}
	})
}

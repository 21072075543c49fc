package consumers

import (
	"fmt"
	"net/netip"
	"runtime"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry"
)

var shop, stock = registry.NewServiceKey("", "", "shop"), registry.NewServiceKey("", "", "stock")

func poller(n int) Identity {
	return Identity{Protocol: HTTP, Service: shop, Addr: netip.AddrPortFrom(netip.AddrFrom4([4]byte{10, byte(n >> 16), byte(n >> 8), byte(n)}), 0), Agent: "curl/8.5.0"}
}

func heap() int64 {
	var stats runtime.MemStats
	runtime.GC()
	runtime.GC() // what a sync.Pool holds survives one collection
	runtime.ReadMemStats(&stats)
	return int64(stats.HeapAlloc)
}

func TestMemory_BoundsAMillionReadersAndSaysSo(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m, before := NewMemory(time.Minute, DefaultBytes), heap()
		count := func(k registry.ServiceKey) (n int, complete bool) {
			complete = m.Each(&Query{Services: []registry.ServiceKey{k}}, func(Consumer) { n++ })
			return n, complete
		}
		for i := range 1_000_000 {
			m.Read(poller(i), List{Revision: 1})
		}
		used := heap() - before
		if n, complete := count(shop); complete || n < 100_000 || used > DefaultBytes {
			t.Errorf("%d readers in %d bytes, complete: %t", n, used, complete)
		}
		time.Sleep(time.Minute)
		if n, complete := count(shop); !complete || n != 0 {
			t.Errorf("after their time %d readers, complete: %t", n, complete)
		}
		time.Sleep(NamedFor)
		m.Sweep()
		if m.Bytes() != 0 {
			t.Errorf("%d bytes stay", m.Bytes())
		}
	})
}

func TestMerge_TakesWhatAPollerTookLast(t *testing.T) {
	at := func(revision uint64, time int64) Sighting { return Sighting{List{Revision: revision}, time} }
	for name, row := range map[string]struct {
		reports []Consumer
		want    uint64
	}{
		"an older list from a slower node": {[]Consumer{{Holds: at(9, 1)}, {Holds: at(8, 2)}}, 8},
		"a push after the poll":            {[]Consumer{{Holds: at(8, 2)}, {Holds: at(7, 1), Pushed: at(9, 3)}}, 9},
		"the first poll after a push":      {[]Consumer{{Holds: at(9, 3)}, {Holds: at(7, 1), Pushed: at(8, 2)}}, 8},
		"the second poll after a push":     {[]Consumer{{Holds: at(9, 4), Polled: 3}, {Holds: at(7, 1), Pushed: at(8, 2)}}, 9},
	} {
		for i := range row.reports {
			row.reports[i].Protocol = UDP
		}
		if got := Merge(row.reports, Evidence{}); len(got) != 1 || got[0].Holds.Revision != row.want {
			t.Errorf("%s: %+v, want revision %d", name, got, row.want)
		}
	}
}

func TestMerge_KeepsWhoHasNotComeBack(t *testing.T) {
	client := func(connection string, opened, left int64) Consumer {
		return Consumer{Identity: Identity{Protocol: GRPC, Service: shop, Connection: connection}, Opened: opened, Left: left}
	}
	of := func(session, number uint64, c Consumer) Consumer {
		c.Dial = Dial{session, number}
		return c
	}
	other := client("other", 9, 0)
	other.Service = stock
	for want, reports := range map[string][]Consumer{
		"[a b]":     {client("a", 1, 5), client("b", 4, 0)},
		"[c]":       {client("a", 1, 2), client("b", 3, 4), client("c", 5, 0)},
		"[b c]":     {client("a", 1, 2), client("b", 1, 3), client("c", 5, 0)},
		"[a]":       {client("a", 1, 2), client("a", 1, 0)},
		"[g]":       {of(7, 1, client("e", 1, 5)), of(7, 2, client("f", 4, 6)), of(7, 3, client("g", 8, 0))},
		"[e g]":     {of(7, 1, client("e", 1, 5)), of(8, 2, client("g", 4, 0))},
		"[f q]":     {of(8, 1, client("q", 1, 2)), of(7, 1, client("e", 1, 3)), of(7, 2, client("f", 5, 0))},
		"[f]":       {of(7, 1, client("e", 5, 6)), of(7, 2, client("f", 3, 4))}, // the first node's clock is ahead
		"[restart]": {of(7, 1, client("e", 1, 2)), of(8, 1, client("restart", 3, 0))},
		"[a other]": {client("a", 1, 2), other},
	} {
		var got []string
		for _, c := range Present(reports, Evidence{}, time.Now()) {
			got = append(got, c.Connection)
		}
		if slices.Sort(got); fmt.Sprint(got) != want {
			t.Errorf("%v, want %s", got, want)
		}
	}
}
func TestClosed_GivesWayToNewerOnesAndLeavesRoomForPollers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const bound = 1 << 20
		m, q := NewMemory(time.Minute, bound), &Query{Services: []registry.ServiceKey{shop}}
		for i := range 10_000 {
			m.Closed(Consumer{Identity: Identity{Connection: fmt.Sprint(i)}}, []Subscription{{Subject: Subject{Service: stock}}, {Subject: Subject{Service: shop}}})
		}
		var kept []string
		complete := m.EachClosed(q, func(c Consumer) { kept = append(kept, c.Connection) })
		if complete || kept[0] != "9999" || kept[1] != "9998" || m.Bytes() > bound/4 {
			t.Errorf("%d are kept in %d bytes, first %v, complete: %t", len(kept), m.Bytes(), kept[:2], complete)
		}
		m.Read(poller(1), List{Revision: 1})
		if !m.Each(q, func(Consumer) {}) {
			t.Error("a poller found no room")
		}
		time.Sleep(time.Minute + NamedFor)
		m.Sweep()
		if m.Bytes() != 0 {
			t.Errorf("%d bytes stay", m.Bytes())
		}
	})
}

func TestInterval(t *testing.T) {
	const python = "Nacos-Python-Client:v1.0.0"
	for name, row := range map[string]struct {
		agent   string
		seconds []float64
		want    time.Duration
		shared  bool
	}{
		"one read":                       {"script", []float64{1}, 10, false},
		"a fast poller":                  {"script", []float64{1, 3, 5, 7}, 2, false},
		"many workers in step":           {"script", []float64{1, 61, 61.1, 61.2, 61.3, 61.4, 61.5, 61.6, 61.7}, 60, false},
		"one Python process":             {python, []float64{1, 8, 15, 22}, 7, false},
		"two, evenly apart":              {python, []float64{1, 4.5, 8, 11.5}, 7, true},
		"a worker that has just started": {python, []float64{1, 8, 13}, 7, true},
		"two in step":                    {python, []float64{1, 1.5, 8}, 7, true},
		"Python with a longer interval":  {python, []float64{1, 31}, 30, false},
	} {
		c := Consumer{Identity: Identity{Protocol: HTTP, Agent: row.agent}}
		for _, at := range row.seconds {
			c.Requests.add(int64(at * 1e9))
		}
		if c.Interval() != row.want*time.Second || c.Shared() != row.shared {
			t.Errorf("%s: every %v, shared: %t", name, c.Interval(), c.Shared())
		}
	}
}

func TestMerge_TakesNoForgottenRequestsForAPause(t *testing.T) {
	const s = int64(time.Second)
	script := Consumer{Identity: poller(1), Requests: Requests{102 * s, 100 * s, 42 * s, 40 * s}}
	if got := Merge([]Consumer{script}, Evidence{Forgotten: 85 * s})[0].Interval(); got != 58*time.Second {
		t.Errorf("a script that reads twice a minute: every %v", got)
	}
	for want, requests := range map[time.Duration][]Requests{
		10 * time.Second: {{100 * s, 40 * s}, {90 * s}}, // a third node had those in between
		60 * time.Second: {{100 * s, 40 * s}},
	} {
		var reports []Consumer
		for _, r := range requests {
			reports = append(reports, Consumer{Identity: Identity{Protocol: HTTP, Agent: "Nacos-Java-Client:v1.4.7"}, Requests: r})
		}
		if got := Merge(reports, Evidence{Forgotten: 85 * s})[0].Interval(); got != want {
			t.Errorf("%v: every %v, want %v", requests, got, want)
		}
	}
}

func TestMerge_ANewConnectionMayPrecedeTheEndOfTheOld(t *testing.T) {
	const second = int64(1e9)
	for opened, want := range map[int64]bool{100*second - 1: true, 98*second + 1: false, 90 * second: false} {
		old := Consumer{Identity: Identity{Protocol: GRPC, Connection: "old"}, Why: Disconnected, Opened: second, Heard: 99 * second, Left: 100 * second}
		for _, c := range Merge([]Consumer{old, {Identity: Identity{Protocol: GRPC, Connection: "new"}, Opened: opened}}, Evidence{}) {
			if c.Connection == "old" && c.Replaced != want {
				t.Errorf("with a connection from %d, replaced is %t", opened, c.Replaced)
			}
		}
	}
}

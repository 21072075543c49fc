package push

import (
	"net/netip"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"

	"github.com/rollcall-io/rollcall/internal/registry/notify"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"
)

// counted wants the counts of packets to be these.
func (w *world) counted(sent, acked, superseded, unacked float64) {
	w.tb.Helper()
	m := w.pusher.metrics
	got := [4]float64{
		testutil.ToFloat64(m.sent), testutil.ToFloat64(m.acked), testutil.ToFloat64(m.superseded), testutil.ToFloat64(m.unacked),
	}
	if want := [4]float64{sent, acked, superseded, unacked}; got != want {
		w.tb.Errorf("sent, acked, superseded, unacked: %v, want %v", got, want)
	}
}

// TestCounts_APushThatFailsTwiceIsNeitherSentNorSuperseded: a packet that the socket refused,
// and refused again, was counted as superseded by the next one, or as unacknowledged, though
// never as sent.
func TestCounts_APushThatFailsTwiceIsNeitherSentNorSuperseded(t *testing.T) {
	w := newWorld(t, func(o *Options) { o.AckTimeout = time.Minute }) // the sweeps are the test's
	nowhere := netip.MustParseAddrPort("127.0.0.1:0")                 // no packet can be sent there
	w.pusher.Subscribe(notify.Subscriber{Service: key("orders"), Addr: nowhere}, nil)
	refused := func(n float64) {
		t.Helper()
		wait.Until(t, "the socket refuses", func() bool { return testutil.ToFloat64(w.pusher.metrics.dropSocket) == n })
	}
	sweep := func(after time.Duration) { w.pusher.sweep(time.Now().Add(after)) }
	w.put(key("orders"), "10.0.0.1", 1)
	refused(1)
	sweep(61 * time.Second)
	refused(2)
	w.put(key("orders"), "10.0.0.1", 2)
	refused(3)
	w.counted(0, 0, 0, 0)
	sweep(61 * time.Second)
	refused(4)
	sweep(62 * time.Second) // given up
	w.counted(0, 0, 0, 0)
	if c := w.pusher.Counts(t.Context(), false); c.Failed != 1 || len(c.Waiting) != 0 {
		t.Errorf("%+v, want one that failed and none that waits", c)
	}
}

// What was sent is in the end acknowledged, superseded or unacknowledged, once: also when
// only the first of two sends went out, and when the subscriber left.
func TestCounts_WhatWasSentEndsOnce(t *testing.T) {
	w := newWorld(t, func(o *Options) { o.AckTimeout = time.Minute })
	c := newClient(t, "127.0.0.1")
	c.subscribe(w, key("orders"), nil)
	sent := func(n float64) {
		t.Helper()
		wait.Until(t, "sent", func() bool { return testutil.ToFloat64(w.pusher.metrics.sent) == n })
	}
	w.put(key("orders"), "10.0.0.1", 1)
	sent(1)
	w.put(key("orders"), "10.0.0.1", 2)
	sent(2)
	w.counted(2, 0, 1, 0)
	w.pusher.sweep(time.Now().Add(61 * time.Second))
	sent(3) // the same once more
	w.counted(3, 0, 1, 0)
	w.put(key("orders"), "10.0.0.1", 3)
	sent(4)
	w.counted(4, 0, 2, 0)
	w.pusher.sweep(time.Now().Add(time.Hour)) // nobody asked again
	w.counted(4, 0, 2, 1)
}

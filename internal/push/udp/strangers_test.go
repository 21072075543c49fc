package udp

import (
	"net/netip"
	"testing"
	"time"
)

func TestStrangers(t *testing.T) {
	t.Parallel()
	s, now := NewStrangers(), time.Unix(1_800_000_000, 0)
	a, neighbour, other := netip.MustParseAddr("192.0.2.1"), netip.MustParseAddr("192.0.2.200"), netip.MustParseAddr("198.51.100.1")
	six, next := netip.MustParseAddr("2001:db8::1%eth0"), netip.MustParseAddr("2001:db8::ffff:1")
	for _, ip := range []netip.Addr{a, other, six} {
		if !s.Allow(ip, StrangerBurst, now) {
			t.Errorf("%s: nothing is allowed at first", ip)
		}
	}
	if s.Allow(neighbour, 1, now) || s.Allow(next, 1, now) {
		t.Error("a neighbour starts afresh")
	}
	now = now.Add(time.Second)
	if !s.Allow(a, StrangerRate, now) || s.Allow(a, 1, now) {
		t.Error("the rate is not kept")
	}
	s.Heard(neighbour)
	if !s.Allow(a, StrangerBurst, now) {
		t.Error("an acknowledgement does not count")
	}
	s.Sweep(now.Add(strangerRefill + time.Second))
	if len(s.left) != 0 {
		t.Errorf("%d are remembered", len(s.left))
	}
}

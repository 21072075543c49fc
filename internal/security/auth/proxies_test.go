package auth

import (
	"strings"
	"testing"
)

func TestProxies_Client(t *testing.T) {
	t.Parallel()
	p, err := ParseProxies([]string{"10.0.0.0/8", "192.0.2.1", "2001:db8::/32", "::ffff:198.51.100.0/120"})
	if err != nil {
		t.Fatal(err)
	}
	for _, tc := range []struct {
		name, peer string
		lines      []string
		want       string
	}{
		{"no header", "10.0.0.1", nil, "10.0.0.1"},
		{"one client", "10.0.0.1", []string{"203.0.113.7"}, "203.0.113.7"},
		{"a stranger's header", "203.0.113.9", []string{"203.0.113.7"}, "203.0.113.9"},
		{"what the client wrote itself", "10.0.0.1", []string{"1.1.1.1, 203.0.113.7"}, "203.0.113.7"},
		{"in a line of its own", "10.0.0.1", []string{"1.1.1.1", "203.0.113.7"}, "203.0.113.7"},
		{"several proxies", "10.0.0.1", []string{"1.1.1.1,203.0.113.7 ,10.0.0.3", " 192.0.2.1"}, "203.0.113.7"},
		{"proxies alone", "10.0.0.1", []string{"10.0.0.9, 10.0.0.3"}, "10.0.0.9"},
		{"no address", "10.0.0.1", []string{"1.1.1.1, unknown"}, "10.0.0.1"},
		{"no address behind a proxy", "10.0.0.1", []string{"1.1.1.1, <x>, 10.0.0.3"}, "10.0.0.3"},
		{"empty", "10.0.0.1", []string{""}, "10.0.0.1"},
		{"an empty hop", "10.0.0.1", []string{"203.0.113.7,,"}, "10.0.0.1"},
		{"with a port", "10.0.0.1", []string{"203.0.113.7:4711"}, "203.0.113.7"},
		{"IPv6", "2001:db8::1", []string{"2001:db9::7"}, "2001:db9::7"},
		{"IPv6 with a port", "10.0.0.1", []string{"[2001:db9::7]:4711"}, "2001:db9::7"},
		{"IPv6 in brackets", "10.0.0.1", []string{"[2001:db9::7]"}, "2001:db9::7"},
		{"IPv4 in IPv6", "::ffff:10.0.0.1", []string{"::ffff:203.0.113.7"}, "203.0.113.7"},
		{"a network written so", "198.51.100.4", []string{"203.0.113.7"}, "203.0.113.7"},
		{"a zone", "fe80::1%eth0", []string{"203.0.113.7"}, "fe80::1%eth0"},
		{"no peer address", "@", []string{"203.0.113.7"}, "@"},
		{"very long", "10.0.0.1", []string{strings.Repeat("10.0.0.2,", 50_000) + "203.0.113.7"}, "203.0.113.7"},
	} {
		if got := p.Client(tc.peer, tc.lines); got != tc.want {
			t.Errorf("%s: %q, want %q", tc.name, got, tc.want)
		}
	}
	if got := (Proxies{}).Client("10.0.0.1", []string{"203.0.113.7"}); got != "10.0.0.1" {
		t.Errorf("nobody is trusted: %q", got)
	}
}

func TestParseProxies_Refuses(t *testing.T) {
	t.Parallel()
	for _, bad := range []string{"", "proxy", "10.0.0.0/33", "10.0.0/8", "::ffff:10.0.0.0/8", "fe80::1%eth0", "10.0.0.1:80", " 10.0.0.1"} {
		if _, err := ParseProxies([]string{"10.0.0.1", bad}); err == nil || !strings.Contains(err.Error(), `"`+bad+`"`) {
			t.Errorf("%q: %v", bad, err)
		}
	}
}

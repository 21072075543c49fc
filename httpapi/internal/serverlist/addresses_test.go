package serverlist

import (
	"strconv"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/registry/report"
)

// viewOf reads voters as ADDRESS=STATE. The first is the node itself.
func viewOf(members string) view {
	v := view{self: "0"}
	for i, text := range strings.Fields(members) {
		address, state, _ := strings.Cut(text, "=")
		v.members = append(v.members, report.Member{ID: strconv.Itoa(i), Address: address, State: state, Voter: true})
	}
	v.serves = v.members[0].State == report.MemberUp
	return v
}

func TestAddresses(t *testing.T) {
	const remote, local = "192.0.2.9", "127.0.0.1"
	for _, c := range []struct{ name, members, peer, host, want string }{
		{"all up", "c:1=UP a:1=UP [2001:db8::1]:1=UP", remote, "lb", "[2001:db8::1]:1 a:1 c:1"},
		{"one down", "a:1=UP b:1=UP c:1=DOWN", remote, "lb", "a:1 b:1"},
		{"one late", "a:1=UP b:1=UP c:1=SUSPICIOUS", remote, "lb", "a:1 b:1 c:1"},
		{"cut off", "a:1=UP b:1=DOWN c:1=DOWN", remote, "lb", "a:1 b:1 c:1"},
		{"never heard of", "a:1=UP =DOWN =DOWN", remote, "lb", "a:1"},
		{"starting", "a:1=STARTING b:1=UP c:1=DOWN", remote, "lb", "b:1"},
		{"not serving and alone", "a:1=STARTING b:1=DOWN c:1=DOWN", remote, "lb", ""},
		{"loopback from afar", "a:1=UP 127.0.0.1:2=UP localhost:3=UP [::1]:4=UP 0.0.0.0:5=UP", remote, "lb", "a:1"},
		{"loopback from nearby", "127.0.0.1:1=UP 127.0.0.1:2=UP :3=UP", local, "lb", "127.0.0.1:1 127.0.0.1:2"},
		{"single and advertised", "a:1=UP", remote, "lb:2", "a:1"},
		{"single with mapped ports", "127.0.0.1:8848=UP", remote, "localhost:18848", "localhost:18848"},
		{"single behind port 8080", "127.0.0.1:8848=UP", local, "registry:8080", "registry:8848"},
		{"single over IPv6", "[::]:8848=UP", "2001:db8::9", "[2001:db8::1]", "[2001:db8::1]:8848"},
		{"single without a host", ":8848=UP", remote, "", ""},
		{"single with a bad host", ":8848=UP", remote, "a,b", ""},
	} {
		if got := strings.Join(viewOf(c.members).addresses(client{c.peer, c.host, 8848}), " "); got != c.want {
			t.Errorf("%s: %q, want %q", c.name, got, c.want)
		}
	}
}

package dnsapi

import (
	"testing"

	"github.com/miekg/dns"

	"github.com/rollcall-io/rollcall/internal/testkit/wait"
)

func TestUDPSize_IsTheClientsOfferUpToTheSetting(t *testing.T) {
	o := sample()
	o.UDPSize = 8192
	o.State.(state).put("public", "g", "hundred", hosts(100)...)
	addr := start(t, o)
	for offered, whole := range map[uint16]bool{1232: false, 8192: true, 65000: true} {
		query := question("A hundred.g.public.rollcall.").SetEdns0(offered, false)
		reply, _, err := (&dns.Client{Timeout: wait.Patience}).Exchange(query, addr)
		if err != nil {
			t.Fatal(err)
		}
		if (len(reply.Answer) == 100) != whole || reply.Truncated == whole || reply.IsEdns0().UDPSize() != 8192 {
			t.Errorf("with an offer of %d: %d records, %+v, %v", offered, len(reply.Answer), reply.MsgHdr, reply.IsEdns0())
		}
	}
	for size, valid := range map[int]bool{0: true, 511: false, 512: true, 65507: true, 65508: false} {
		if o.Addr, o.UDPSize = addr, size; (o.Validate() == nil) != valid {
			t.Errorf("size %d: %v", size, o.Validate())
		}
	}
}

func TestHostNames_GiveOneAliasAndTheAddressesThatCanBeFound(t *testing.T) {
	upstream, o := sample(), sample()
	upstream.Domain = "example."
	st := o.State.(state)
	st.put("public", "g", "outside", host("0a000002.addr.example", 80, 1))
	st.put("public", "g", "inside", host("com.shop.cart.g.public.rollcall", 80, 1))
	st.put("public", "g", "circle", host("CIRCLE.g.public.rollcall", 80, 1))
	st.put("public", "g", "two", host("a.example", 80, 1), host("b.example", 80, 1))
	st.put("public", "g", "mixed", host("a.example", 80, 1), host("10.0.0.1", 80, 1))
	s := newServer(o)
	for query, want := range map[string]string{
		"A outside": "NOERROR 0a000002.addr.example.", "CNAME outside": "NOERROR 0a000002.addr.example.",
		"A inside": "NOERROR 10.1.0.0, com.shop.cart.g.public.rollcall.", "AAAA inside": "NOERROR com.shop.cart.g.public.rollcall.",
		"A circle": "NOERROR CIRCLE.g.public.rollcall.", "A mixed": "NOERROR 10.0.0.1", "AAAA mixed": "NOERROR",
	} {
		expect(t, s, query+".g.public.rollcall.", want)
	}
	if reply := s.reply(t.Context(), question("A two.g.public.rollcall."), "udp"); len(reply.Answer) != 1 {
		t.Errorf("a name has one CNAME at most: %v", reply.Answer)
	}
	o.Recursors = []string{start(t, upstream)}
	s = newServer(o)
	wait.Until(t, "the address from the recursor", func() bool {
		return summary(s.reply(t.Context(), question("A outside.g.public.rollcall."), "udp")) == "NOERROR 0a000002.addr.example., 10.0.0.2"
	})
}

func TestTwin_WithoutInstancesIsNoRival(t *testing.T) {
	o := sample()
	st := o.State.(state)
	st.put("public", "g", "TWIN")
	st.put("public", "g", "none")
	st.put("public", "g", "NONE")
	s := newServer(o)
	expect(t, s, "A twin.g.public.rollcall.", "NOERROR 10.1.0.0")
	expect(t, s, "A none.g.public.rollcall.", "NOERROR")
}

func TestApex_NamesThisNodeAsItsServer(t *testing.T) {
	for _, c := range []struct{ listen, host, want string }{
		{"127.0.0.2:53", "n1.example", "7f000002.addr.rollcall."},
		{":53", "10.0.0.1", "0a000001.addr.rollcall."},
		{"[::]:53", "n1.example", "n1.example."},
		{"0.0.0.0:53", "", "7f000001.addr.rollcall."},
	} {
		o := sample()
		o.Addr, o.Host = c.listen, c.host
		reply := expect(t, newServer(o), "NS rollcall.", "NOERROR "+c.want)
		if glued := len(reply.Extra) == 1; glued == (c.want == "n1.example.") {
			t.Errorf("%+v: additional records %v", c, reply.Extra)
		}
	}
}

func TestAny_GetsOneSetOfRecords(t *testing.T) {
	s := newServer(sample())
	expect(t, s, "ANY orders.default_group.public.rollcall.", "NOERROR 10.0.0.1")
	expect(t, s, "ANY 00000000000000000000000000000001.addr.rollcall.", "NOERROR ::1")
	expect(t, s, "ANY rollcall.", "NOERROR rollcall. hostmaster.rollcall. 7 3600 600 86400 5")
	expect(t, s, "ANY nothing.g.public.rollcall.", "NXDOMAIN")
}

func TestEDNS_EchoesDOAndRefusesTwoRecords(t *testing.T) {
	s := newServer(sample())
	for _, do := range []bool{true, false} {
		if reply := s.reply(t.Context(), question("SOA rollcall.").SetEdns0(1232, do), "udp"); reply.IsEdns0().Do() != do {
			t.Errorf("DO %t is answered %v", do, reply.IsEdns0())
		}
	}
	if got := summary(s.reply(t.Context(), question("SOA rollcall.").SetEdns0(1232, false).SetEdns0(512, false), "udp")); got != "FORMERR" {
		t.Errorf("two OPT records: %s", got)
	}
}

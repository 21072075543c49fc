package dnsapi

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/miekg/dns"
	"go.uber.org/goleak"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/notify"
	"github.com/rollcall-io/rollcall/internal/registry/roster"
	"github.com/rollcall-io/rollcall/internal/testkit/freeport"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

type state struct{ *registry.State }

func (state) Applied() uint64 { return 7 }

func (s state) put(namespace, group, name string, specs ...registry.Spec) registry.ServiceKey {
	key := registry.NewServiceKey(namespace, group, name)
	draft := registry.NewDraft(key, 0)
	for _, spec := range specs {
		draft.Put(&registry.Instance{Spec: spec})
	}
	s.Publish(draft.Service())
	return key
}

func host(ip string, port uint16, weight float64) registry.Spec {
	return registry.Spec{Address: registry.Address{Cluster: "DEFAULT", IP: ip, Port: port},
		Weight: weight, Healthy: true, Enabled: true}
}

func hosts(n int) (specs []registry.Spec) {
	for i := range n {
		specs = append(specs, host(fmt.Sprintf("10.1.%d.%d", i/250, i%250), 80, 1))
	}
	return specs
}

func sample() Options {
	s := state{registry.NewState()}
	sick, disabled := host("10.0.0.8", 80, 1), host("10.0.0.9", 80, 1)
	sick.Healthy, disabled.Enabled = false, false
	s.put("public", "", "Orders", host("10.0.0.1", 80, 2), host("10.0.0.1", 81, 0.5), host("::1", 80, 1),
		host("db.example", 80, 1), host("10.0.0.7", 80, 0), sick, disabled)
	s.put("public", "g", "down", sick)
	s.put("public", "g", "com.shop.cart", hosts(1)...)
	s.put("public", "other.g", "posing", hosts(1)...)
	s.put("public", "g", "twin", hosts(1)...)
	s.put("public", "g", "TWIN", hosts(1)...)
	s.put("public", "g", "ten", hosts(10)...)
	s.put("public", "g", "large", hosts(500)...)
	s.put("private", "g", "vault", hosts(1)...)
	return Options{Settings: DefaultSettings(), State: s, AwaitCurrent: func(context.Context) {},
		Condition: func() roster.Condition { return roster.Serving }}
}

// start serves until the test ends and returns the address.
func start(t *testing.T, o Options) string {
	o.Addr = freeport.FreeAddress(t)
	s, err := Listen(o)
	if err != nil {
		t.Fatal(err)
	}
	ended := make(chan error)
	go func() { ended <- s.Run(t.Context()) }()
	t.Cleanup(func() {
		if err := <-ended; err != nil {
			t.Error(err)
		}
	})
	return o.Addr
}

// question reads "TYPE name".
func question(text string) *dns.Msg {
	kind, name, _ := strings.Cut(text, " ")
	return new(dns.Msg).SetQuestion(name, dns.StringToType[kind])
}

// summary is the response code and the sorted data of the answers.
func summary(reply *dns.Msg) string {
	var data []string
	for _, rr := range reply.Answer {
		data = append(data, strings.TrimPrefix(rr.String(), rr.Header().String()))
	}
	slices.Sort(data)
	return strings.TrimSpace(dns.RcodeToString[reply.Rcode] + " " + strings.Join(data, ", "))
}

func expect(t *testing.T, s *Server, query, want string) *dns.Msg {
	t.Helper()
	reply := s.reply(t.Context(), question(query), "udp")
	if got := summary(reply); got != want {
		t.Errorf("%s: %s, want %s", query, got, want)
	}
	return reply
}

func TestAnswers(t *testing.T) {
	s := newServer(sample())
	for query, want := range map[string]string{
		"A oRDERS.default_group.PUBLIC.RollCall.":    "NOERROR 10.0.0.1",
		"AAAA orders.default_group.public.rollcall.": "NOERROR ::1",
		"SRV _orders._tcp.default_group.public.rollcall.": "NOERROR 1 10000 80 0a000001.addr.rollcall., " +
			"1 2500 81 0a000001.addr.rollcall., 1 5000 80 00000000000000000000000000000001.addr.rollcall., " +
			"1 5000 80 db.example.",
		"A 0a000001.addr.rollcall.":          "NOERROR 10.0.0.1",
		"AAAA 0a000001.addr.rollcall.":       "NOERROR",
		"A 0a000001zz.addr.rollcall.":        "NXDOMAIN",
		"A com.shop.cart.g.public.rollcall.": "NOERROR 10.1.0.0",
		"A shop.cart.g.public.rollcall.":     "NOERROR",
		"A _tcp.g.public.rollcall.":          "NOERROR",
		"A down.g.public.rollcall.":          "NOERROR",
		"TXT ten.g.public.rollcall.":         "NOERROR",
		"A nothing.g.public.rollcall.":       "NXDOMAIN",
		"A posing.other.g.public.rollcall.":  "NXDOMAIN",
		"A vault.g.private.rollcall.":        "NXDOMAIN",
		"A twin.g.public.rollcall.":          "SERVFAIL",
		"SOA rollcall.":                      "NOERROR rollcall. hostmaster.rollcall. 7 3600 600 86400 5",
		"AXFR rollcall.":                     "REFUSED",
		"A notrollcall.":                     "REFUSED",
	} {
		reply := expect(t, s, query, want)
		if negative := want == "NOERROR" || want == "NXDOMAIN"; negative != (len(reply.Ns) == 1) {
			t.Errorf("%s: authority %v", query, reply.Ns)
		}
	}
}

func TestNames_FollowTheChangeFeed(t *testing.T) {
	o := sample()
	s, st := newServer(o), o.State.(state)
	expect(t, s, "A s.new.public.rollcall.", "NXDOMAIN")
	key := st.put("public", "new", "s", hosts(1)...)
	for _, k := range []registry.ServiceKey{key, key, st.put("private", "new", "s", hosts(1)...)} {
		s.ServiceChanged(notify.ChangeTask{Kind: notify.TaskChange, Key: k})
	}
	expect(t, s, "A s.new.public.rollcall.", "NOERROR 10.1.0.0")
	expect(t, s, "A s.new.private.rollcall.", "NXDOMAIN")
	for _, k := range []registry.ServiceKey{key, registry.NewServiceKey("public", "g", "TWIN")} {
		st.Delete(k)
		s.ServiceChanged(notify.ChangeTask{Kind: notify.TaskDelete, Key: k})
	}
	expect(t, s, "A new.public.rollcall.", "NXDOMAIN")
	expect(t, s, "A twin.g.public.rollcall.", "NOERROR 10.1.0.0")
}

func TestNotReady_DeniesNoName(t *testing.T) {
	o := sample()
	o.Condition = func() roster.Condition { return roster.Starting }
	expect(t, newServer(o), "A nothing.g.public.rollcall.", "SERVFAIL")
}

func TestTruncation(t *testing.T) {
	addr := start(t, sample())
	for _, row := range []struct {
		network, query string
		edns           uint16
		answers        int
		truncated      bool
	}{
		{"udp", "A large", 0, 29, true},
		{"udp", "A large", 4096, 73, true},
		{"tcp", "SRV large", 0, maxRecords, false},
		{"udp", "SRV ten", 0, 10, false}, // only the additional records do not fit
	} {
		query := question(row.query + ".g.public.rollcall.")
		if row.edns > 0 {
			query.SetEdns0(row.edns, false)
		}
		reply, _, err := (&dns.Client{Net: row.network, Timeout: wait.Patience}).Exchange(query, addr)
		if err != nil {
			t.Fatalf("%+v: %v", row, err)
		}
		if len(reply.Answer) != row.answers || reply.Truncated != row.truncated || (reply.IsEdns0() != nil) != (row.edns > 0) {
			t.Errorf("%+v: %d answers, %+v", row, len(reply.Answer), reply.MsgHdr)
		}
	}
}

func TestRecursors_AreTriedInTurn(t *testing.T) {
	upstream, o := sample(), sample()
	upstream.Domain = "example."
	o.Recursors = []string{start(t, sample()), start(t, upstream)}
	s := newServer(o)
	wait.Until(t, "answer of the second recursor", func() bool {
		return summary(s.reply(t.Context(), question("A 0a000002.addr.example."), "udp")) == "NOERROR 10.0.0.2"
	})
	expect(t, s, "A refused.by.both.", "SERVFAIL")
}

func TestSettings_NameEveryBadValue(t *testing.T) {
	err := Settings{Addr: "53", Domain: "a..b", Namespaces: []string{"a.b"}, TTL: time.Millisecond,
		Recursors: []string{"dns"}}.Validate()
	for _, want := range []string{`addr "53"`, `domain "a..b"`, `namespaces "a.b"`, `ttl "1ms"`, `recursors "dns"`} {
		if !strings.Contains(fmt.Sprint(err), "--dns-"+want) {
			t.Errorf("no %s in %v", want, err)
		}
	}
}

// FuzzQuery: whatever parses as a query gets a reply that can be sent and fits.
func FuzzQuery(f *testing.F) {
	seed, _ := question("SRV large.g.public.rollcall.").SetEdns0(700, false).Pack()
	f.Add(seed)
	s := newServer(sample())
	f.Fuzz(func(t *testing.T, packet []byte) {
		var query dns.Msg
		if query.Unpack(packet) != nil {
			return
		}
		reply, limit := s.reply(context.Background(), &query, "udp"), s.sizeLimit(&query, "udp")
		fit(reply, limit)
		if out, err := reply.Pack(); err != nil || len(out) > limit {
			t.Errorf("%d bytes of %d: %v", len(out), limit, err)
		}
	})
}

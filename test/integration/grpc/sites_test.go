package grpc

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/link"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/server"
)

// site is one of two linked clusters, 60 ms apart. Its public falls back to the mirror "other". The instances of a shop run in east.
type site struct {
	*shop
	number, size int
	// tweak applies from the next start of a node.
	tweak func(*server.Options)
}

// siteHost is that of a node's HTTP port. The node 0 stands for where the site's links dial from.
func siteHost(site, node int) netip.Addr {
	return netip.AddrFrom4([4]byte{127, 9, byte(site), byte(node)})
}

func inTwoSites(t *testing.T, size int, test func(t *testing.T, east, west *site)) {
	memnet.Test(t, func(t *testing.T) {
		east, west := &site{number: 0, size: size}, &site{number: 1, size: size}
		for _, s := range []*site{east, west} {
			s.reaches(true)
			s.found(t)
			defer func() { s.Stop() }() // before either looks for goroutines that are left
		}
		east.runs("10.0.0.1", "10.0.0.2")
		west.holds(3*time.Second, "10.0.0.1 10.0.0.2")
		test(t, east, west)
	})
}

// found starts a new cluster at the site's addresses.
func (s *site) found(t *testing.T) {
	c := newest(t, s.size, s.options)
	s.shop = &shop{Cluster: c, t: t, via: c.Leader()}
	s.change("PUT /fallback?namespace=public", `{"sources":["other"]}`)
}

func (s *site) options(o *server.Options) {
	l := link.Link{Name: "sites", Mirror: []link.Mirror{{From: "public", To: "other"}}, Lend: []string{"public"}, TTL: link.MinTTL}
	for node := 1; node <= s.size; node++ {
		l.Servers = append(l.Servers, fmt.Sprintf("http://%s:8848", siteHost(1-s.number, node)))
		if o.NodeID == fmt.Sprint("n", node) {
			o.HTTPAddr = fmt.Sprintf("%s:8848", siteHost(s.number, node))
		}
	}
	o.Links = link.Settings{Links: []link.Link{l}, Dial: func(ctx context.Context, _, address string) (net.Conn, error) {
		return memnet.Current().DialFrom(ctx, siteHost(s.number, 0), address)
	}}
	cluster.Idle(o)
	if s.tweak != nil {
		s.tweak(o)
	}
}

// reaches decides whether the site's requests get to the other one.
func (s *site) reaches(passes bool) {
	for node := 1; node <= s.size; node++ {
		from, to, wire := siteHost(s.number, 0), siteHost(1-s.number, node), memnet.Link{Drop: !passes, Delay: 30 * time.Millisecond}
		memnet.Current().SetLink(from, to, wire)
		memnet.Current().SetLink(to, from, wire)
	}
}

func (s *site) restart(tweak func(*server.Options)) {
	s.tweak = tweak
	for _, m := range s.Members() {
		m.Stop()
		m.Start()
		s.WaitReady()
	}
}

func (s *site) runs(ips ...string) {
	for _, ip := range ips {
		s.via.MustRegister("shop", ip, 80, lastingMetadata)
	}
}

// holds compares what the site's consumers get after some time. It reads the state, so that no wait counts it as a consumer.
func (s *site) holds(after time.Duration, want string) {
	s.t.Helper()
	time.Sleep(after)
	var got []string
	if list := s.served(); list != nil {
		for _, in := range list.Instances() {
			if in.Enabled && in.Healthy {
				got = append(got, in.IP)
			}
		}
	}
	if strings.Join(got, " ") != want {
		s.t.Fatalf("consumers get %q, want %q: %+v", got, want, s.links())
	}
}

func (s *site) served() *registry.Service {
	return s.via.Node.State().Service(registry.NewServiceKey("", "", "shop")).Served()
}

func (s *site) links() apiv1.Links {
	return native[apiv1.Links](s.t, s.via, http.MethodGet, "/links", "")
}

func (s *site) mirrorIs(state, problem string) {
	s.t.Helper()
	metric := fmt.Sprintf(`rollcall_link_mirrors{link="sites",state=%q} 1`, state)
	if m := s.links().Mirrors[0]; m.State != state || !strings.Contains(m.Problem, problem) || !strings.Contains(s.via.Metrics(s.t), metric) {
		s.t.Fatalf("%+v, want %s for %q", m, state, problem)
	}
}

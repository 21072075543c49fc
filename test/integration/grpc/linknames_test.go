package grpc

import (
	"context"
	"net"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/link"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/server"
)

// nameServer gives every name the same addresses in the same order, after a delay.
type nameServer struct {
	delay time.Duration
	ips   []netip.Addr
}

func (n nameServer) lookUp(ctx context.Context, _, host string) ([]netip.Addr, error) {
	select {
	case <-ctx.Done():
		return nil, &net.DNSError{Name: host, Err: "i/o timeout", IsTimeout: true}
	case <-time.After(n.delay):
		return n.ips, nil
	}
}

// byName has a site reach the other one under one host name. Given that name, its dialer spends all the time on the first address, as Go's does.
func byName(n nameServer) func(*server.Options) {
	return func(o *server.Options) {
		dial := o.Links.Dial
		o.Links.Links[0].Servers = []string{"http://other.test:8848"}
		o.Links.LookUp = n.lookUp
		o.Links.Dial = func(ctx context.Context, network, address string) (net.Conn, error) {
			if address != "other.test:8848" {
				return dial(ctx, network, address)
			}
			ips, err := n.lookUp(ctx, "ip", "other.test")
			if err != nil {
				return nil, &net.OpError{Op: "dial", Err: err}
			}
			return dial(ctx, network, netip.AddrPortFrom(ips[0], 8848).String())
		}
	}
}

func TestLink_OutlastsASilentNameServerOrAddress(t *testing.T) {
	const silent = 9
	for name, names := range map[string]func(site int) nameServer{
		"name server": func(site int) nameServer { return nameServer{5 * time.Second, []netip.Addr{siteHost(site, 1)}} },
		"address": func(site int) nameServer {
			return nameServer{0, []netip.Addr{siteHost(site, silent), siteHost(site, 1)}}
		},
	} {
		t.Run(name, func(t *testing.T) {
			inTwoSites(t, 1, func(t *testing.T, east, west *site) {
				for _, s := range []*site{east, west} {
					memnet.Current().SetLink(siteHost(s.number, 0), siteHost(1-s.number, silent), memnet.Link{Drop: true})
					s.restart(byName(names(1 - s.number)))
				}
				west.holds(2*link.MinTTL, "10.0.0.1 10.0.0.2")
				west.mirrorIs(apiv1.MirrorLive, "")
				west.subscribe(python3, 0, "")
				east.toggle()
				east.wait("10s", toggled, "done 1/1")
			})
		})
	}
}

func TestLink_NamesDNSWhenNoNameServerResponds(t *testing.T) {
	inTwoSites(t, 1, func(t *testing.T, east, west *site) {
		west.restart(byName(nameServer{delay: time.Hour}))
		time.Sleep(45 * time.Second)
		west.mirrorIs(apiv1.MirrorStale, "DNS")
		found := native[apiv1.LinkFindings](t, west.via, "GET", "/links/check", "").Findings
		if len(found) != 1 || !strings.Contains(found[0].Problem, "check the name servers") {
			t.Errorf("%+v", found)
		}
	})
}

func TestLink_LeavesAnAddressWhoseNodeIsCutOff(t *testing.T) {
	inTwoSites(t, 3, func(t *testing.T, east, west *site) {
		west.restart(byName(nameServer{ips: []netip.Addr{siteHost(0, 1), siteHost(0, 2), siteHost(0, 3)}}))
		time.Sleep(5 * time.Second)
		east.Isolate(east.Members()[0], cluster.Fault{Drop: true})
		east.via = east.Members()[1]
		west.via = west.Members()[1] // the first members of both sites have the same peer host
		time.Sleep(5 * time.Second)
		east.toggle()
		west.holds(20*time.Second, "10.0.0.2")
	})
}

package proofs

import (
	"context"
	"flag"
	"syscall"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/test/compat/cluster"
)

var sitesRounds = flag.Int("sites-rounds", 10, "how often TestSites evacuates both sites at once")

var (
	sitesOrders = siteService{namespace: "public", name: "orders", host: 1}
	// These run only in west.
	sitesTax   = siteService{namespace: "public", name: "tax", host: 2}
	sitesStock = siteService{namespace: "prod", name: "stock", host: 3}
)

// The steps of docs/guide/sites.md and of the runbook for evacuations work for two linked clusters with accounts.
// The test judges by the lists that consumers hold, with Java 2.5.1 in east and 3.1.1 in west.
func TestSites(t *testing.T) {
	if *sitesRounds < 1 {
		t.Fatal("-sites-rounds must be at least 1")
	}
	east := newSite(t, "east", "127.1.0", "java-2")
	west := newSite(t, "west", "127.2.0", "java-3")
	east.other = west
	west.other = east
	p := &sitePair{east: east, west: west}
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Minute)
	defer cancel()

	step(t, "link two clusters", func(t *testing.T) { p.link(ctx, t) })
	step(t, "evacuate one site, and not the other", func(t *testing.T) { p.evacuateInTurn(ctx, t) })
	step(t, "evacuate both at once", func(t *testing.T) { p.evacuateAtOnce(ctx, t) })
	step(t, "add a namespace without a restart", func(t *testing.T) { p.addNamespace(ctx, t) })
	step(t, "keep a mirror while its source has no majority", func(t *testing.T) { p.keepMirror(ctx, t) })
}

type sitePair struct {
	east, west *site
	// orders are the consumers in east and in west, and stock is the one in east.
	orders []siteConsumer
	stock  siteConsumer
}

// inBoth takes a step in east and then in west.
func (p *sitePair) inBoth(do func(*site)) {
	do(p.east)
	do(p.west)
}

// link has each site mirror the other's namespace public and fall back on that mirror.
func (p *sitePair) link(ctx context.Context, t *testing.T) {
	public := []string{"public"}
	p.inBoth(func(s *site) { s.writeLinks(t, public, public) })
	p.inBoth(func(s *site) { s.start(t) })
	p.inBoth(func(s *site) { s.issueToken(t, "link", public) })
	p.inBoth(func(s *site) { s.admin.until(t, sitesPatience, "doctor") })
	p.inBoth(func(s *site) { s.admin.must(t, "namespaces set public --yes --fallback "+s.mirrorOf("public")) })
	p.inBoth(func(s *site) { s.provide(ctx, t, sitesOrders) })
	p.inBoth(func(s *site) { p.orders = append(p.orders, s.consume(ctx, t, sitesOrders, s)) })
	p.inBoth(func(s *site) { s.admin.until(t, sitesPatience, "explain orders -n "+s.mirrorOf("public")) })
}

// addNamespace adds prod to the links files in the order of the guide. A consumer in east then gets a provider in west.
func (p *sitePair) addNamespace(ctx context.Context, t *testing.T) {
	both := []string{"public", "prod"}
	p.inBoth(func(s *site) { s.issueToken(t, "link-2", both) })
	p.inBoth(func(s *site) { s.writeLinks(t, both, []string{"public"}) })
	p.inBoth(func(s *site) { s.writeLinks(t, both, both) })
	p.inBoth(func(s *site) { s.admin.until(t, sitesPatience, "doctor") })
	p.inBoth(func(s *site) { s.admin.must(t, "namespaces set prod --yes --fallback "+s.mirrorOf("prod")) })
	p.west.provide(ctx, t, sitesStock)
	p.stock = p.east.consume(ctx, t, sitesStock, p.west)
	p.wantServedBy(ctx, t, p.east, p.west)
}

// keepMirror kills two of west's nodes, and east keeps only the mirror of public. 30 s after the ttl, only that
// mirror's consumer has its list. --keep-for 0 empties that too, and both lists return with west.
func (p *sitePair) keepMirror(ctx context.Context, t *testing.T) {
	p.west.provide(ctx, t, sitesTax)
	kept := p.east.consume(ctx, t, sitesTax, p.west)
	for _, n := range p.west.Nodes[1:] {
		must(t, p.west.Stop(n, syscall.SIGKILL))
	}
	lost := time.Now()
	p.east.admin.must(t, "namespaces set west --keep-for 4h")
	// The deadline must not be only in the leader's memory.
	must(t, cluster.NewFaults(p.east.Cluster).KillLeader())

	var emptied time.Duration
	for time.Since(lost) < sitesTTL+sitesPatience {
		must(t, kept.holds(ctx, p.west))
		if emptied == 0 && p.stock.holds(ctx) == nil {
			emptied = time.Since(lost)
		}
		time.Sleep(250 * time.Millisecond)
	}
	t.Logf("with a ttl of %v, the kept list lasted %.0f s so far, and the other %.0f s",
		sitesTTL, time.Since(lost).Seconds(), emptied.Seconds())
	must(t, p.stock.holds(ctx))

	// It is too late to keep a mirror that has expired.
	p.east.admin.run(t, "namespaces set west-prod --keep-for 4h").want(t, 2)
	p.east.admin.must(t, "namespaces set west --keep-for 0 --yes")
	kept.await(ctx, t)
	must(t, p.west.StartAll())
	kept.await(ctx, t, p.west)
	p.stock.await(ctx, t, p.west)
}

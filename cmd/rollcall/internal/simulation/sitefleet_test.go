package simulation

import (
	"math/rand/v2"
	"net/http"
	"net/netip"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/judge"
	"github.com/rollcall-io/rollcall/internal/testkit/sdkmodel"
)

// This file has the applications and scripts of a site.

// sharedService has a provider in each site, so its lists switch.
const sharedService = "orders"

// trafficInSites lacks that of configurations, which do not cross.
var trafficInSites = []traffic{withNamespaces, withAccounts, withClusters, withSeveralServices, withBatches, withOldAddresses, withPersistent, withWatches, withOwnClient}

func (s *site) services() []string { return []string{sharedService, s.only, s.other.only} }

// further is the interfaceService of this site alone.
func (s *site) further() string { return interfaceService + s.name }

// startApps starts three applications that consume the services of both sites, and those of the optional traffic.
func (s *site) startApps(r *rand.Rand) {
	first := role{provides: []string{s.only}, consumes: s.services(), cluster: defaultCluster, steady: true}
	second := role{provides: []string{s.only}, consumes: s.services(), cluster: defaultCluster}
	third := role{provides: []string{sharedService}, consumes: s.services(), cluster: defaultCluster}
	sdk := pick(r, sdks...)
	if s.setup.has(withBatches) {
		sdk = sdkmodel.Java
		first.provides = slices.Repeat(first.provides, 3)
		first.batches = true
	}
	if s.setup.has(withClusters) {
		second.cluster = otherCluster
		pick(r, &first, &third).filter = defaultCluster
	}
	if s.setup.has(withSeveralServices) {
		second.provides = append(second.provides, s.further())
		first.consumes = append(first.consumes, s.other.further())
	}
	s.fleet.launch(r, first, sdk, s.network.newHost(), 0)
	s.fleet.launch(r, second, pick(r, sdks...), s.network.newHost(), 0)
	s.fleet.launch(r, third, pick(r, sdks...), s.network.newHost(), 0)
	s.launchOptional(r)
	for _, a := range s.fleet.everyApp() {
		own := branch(r)
		s.running.Go(func() { a.live(own) })
	}
	s.anchor()
}

func (s *site) launchOptional(r *rand.Rand) {
	if s.setup.has(withNamespaces) { // the same service and address as the first
		twin := role{namespace: otherNamespace, provides: []string{s.only}, consumes: []string{s.other.only}, cluster: defaultCluster, steady: true}
		s.fleet.launch(r, twin, sdkmodel.Java, s.fleet.apps[0].host, 100)
	}
	if s.setup.has(withWatches) { // a watch has no borrowed instances, so it names the mirror
		names := []string{s.other.only, s.other.further()}
		s.fleet.launch(r, role{borrowsIn: s.other.name, consumes: names[:1+r.IntN(2)], steady: true}, watchSDK, s.network.newHost(), 0)
	}
	if s.setup.has(withOwnClient) {
		s.fleet.launch(r, role{provides: []string{s.only}, consumes: s.services(), cluster: defaultCluster, steady: true}, ownSDK, s.network.origin, 0)
	}
}

// addFixtures keeps their turns until registerFixtures. In three of four sites, one of them keeps the list from being empty.
func (s *site) addFixtures(r *rand.Rand) {
	q := s.quiet
	for i := range 4 {
		f := &fixture{offer: s.scripted(s.only, i)}
		f.turn.Lock()
		q.changing = append(q.changing, f)
	}
	if r.IntN(4) > 0 {
		q.others = append(q.others, &fixture{offer: s.scripted(s.only, 4)})
	}
	if !s.setup.has(withPersistent) || s.fleet.doomed.Load() {
		return
	}
	f := &fixture{offer: s.scripted(s.only, 5), persistent: true}
	q.others = append(q.others, f)
	if s.setup.restores() {
		q.stored = f
		q.running.Go(func() { q.listen(f, time.Hour) })
		return
	}
	q.closeForAWhile(f, after(time.Now().Add(between(r, 5*time.Second, 40*time.Second)), between(r, 20*time.Second, 35*time.Second)))
}

// registerFixtures must follow a loss of data, since no script registers them again.
func (s *site) registerFixtures() {
	for _, f := range s.quiet.others {
		s.quiet.register(f, 0)
	}
	for _, f := range s.quiet.changing {
		s.quiet.register(f, 0)
		f.turn.Unlock()
	}
}

// anchor leaves a disabled instance in each service, since a restore gives one without instances those of its backup.
func (s *site) anchor() {
	if !s.setup.restores() {
		return
	}
	for _, svc := range append(servicesIn("", s.only, sharedService, s.further()), service{otherNamespace, s.only}) {
		o := s.scripted(svc.name, 9)
		o.service = svc
		s.fleet.send(o, 0, judge.Change{}, http.MethodPost, "&enabled=false&"+cluster.Lasting)
	}
}

func (s *site) scripted(name string, number int) *offer {
	host := netip.AddrFrom4([4]byte{127, 3, byte(s.setup.first), byte(1 + number)})
	return &offer{service: service{name: name}, addr: netip.AddrPortFrom(host, appPort), cluster: defaultCluster}
}

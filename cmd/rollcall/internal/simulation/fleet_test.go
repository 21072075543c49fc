package simulation

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/judge"
	"github.com/rollcall-io/rollcall/internal/testkit/sdkmodel"
)

var sdks = []sdkmodel.SDK{sdkmodel.Java, sdkmodel.Go, sdkmodel.Python, sdkmodel.Java1}

// replaceable is the number of applications that are killed and rolled out. Each SDK has a steady one besides.
const replaceable = 4

// The clusters of instances. Only some seeds have the second.
const defaultCluster, otherCluster = "DEFAULT", "east"

// fleet is the applications. It is safe for concurrent use.
type fleet struct {
	*operator
	setup   setup
	readers *readers
	network *network
	// doomed is set until the cluster has lost its data, which would end drains and edits, and its clients have returned.
	doomed atomic.Bool

	appsMu sync.Mutex
	apps   []*app
}

func (f *fleet) options(r *rand.Rand, sdk sdkmodel.SDK, host netip.Addr) sdkmodel.Options {
	return sdkOptions(r, sdk, host, f.nodes)
}

func sdkOptions(r *rand.Rand, sdk sdkmodel.SDK, host netip.Addr, nodes []int) sdkmodel.Options {
	o := sdkmodel.Options{SDK: sdk, Seed: r.IntN(1 << 20), Source: host}
	o.Username, o.Password = appAccount()
	for _, n := range nodes {
		if sdk.HTTP() {
			o.Nodes = append(o.Nodes, httpAddr(n))
		} else {
			o.Nodes = append(o.Nodes, grpcAddr(n))
		}
	}
	return o
}

// launchFirst starts an application for each slot. The first are the steady ones of each SDK.
func (f *fleet) launchFirst(r *rand.Rand) []*app {
	gateway, filtering := r.IntN(len(sdks)), r.IntN(len(sdks))
	plain := role{namespace: f.setup.namespace, consumes: slices.Concat(busyServices, quietServices), cluster: defaultCluster, steady: true}
	for slot := range len(sdks) + replaceable {
		sdk, as := pick(r, sdks...), plain
		as.provides = []string{busyServices[slot%len(busyServices)]}
		if as.steady = slot < len(sdks); as.steady {
			sdk = sdks[slot]
		} else {
			as.consumes = busyServices
		}
		as.gateway = slot == gateway && f.setup.smallShare && !sdk.HTTP()
		if f.setup.has(withClusters) && !as.steady && r.IntN(3) > 0 {
			as.cluster = otherCluster
		}
		if f.setup.has(withClusters) && slot%len(sdks) == filtering {
			as.filter = defaultCluster
		}
		switch {
		case slot == 0 && f.setup.has(withBatches):
			as.provides, as.batches = slices.Repeat(as.provides, 3), true
		case slot%3 == 1 && f.setup.has(withSeveralServices):
			as.provides = slices.Concat(busyServices, []string{interfaceService})
		}
		if f.setup.has(withSeveralServices) && slot == 0 {
			as.consumes = slices.Concat(as.consumes, []string{interfaceService})
		}
		if f.setup.has(withFallback) && (as.steady || slot%2 == 0) {
			as.consumes = slices.Concat(as.consumes, []string{switchingService})
		}
		f.launch(r, as, sdk, f.network.newHost(), 0)
	}
	if f.setup.has(withNamespaces) { // the same service and address as the first
		twin := role{provides: busyServices[:1], consumes: busyServices[:1], cluster: defaultCluster, steady: true}
		if f.setup.namespace == "" {
			twin.namespace = otherNamespace
		}
		f.launch(r, twin, sdkmodel.Java, f.apps[0].host, 100)
	}
	if f.setup.has(withWatches) {
		f.launch(r, plain, watchSDK, f.network.newHost(), 0)
		one := plain
		one.consumes = []string{pick(r, plain.consumes...)}
		f.launch(r, one, watchSDK, f.network.newHost(), 0)
	}
	if f.setup.has(withFallback) {
		laptop := plain
		laptop.borrowsIn = laptopNamespace
		f.launch(r, laptop, pick(r, sdks...), f.network.newHost(), 0)
		plain.consumes = slices.Concat(plain.consumes, []string{switchingService})
	}
	if f.setup.has(withOwnClient) {
		plain.provides = busyServices[:1]
		f.launch(r, plain, ownSDK, f.network.origin, 0)
	}
	return f.everyApp()
}

// launch starts an application whose instances begin after a version, and returns once it has registered and subscribed.
func (f *fleet) launch(r *rand.Rand, as role, sdk sdkmodel.SDK, host netip.Addr, version int) *app {
	a := &app{fleet: f, role: as, host: host, sdk: sdk, lists: newLists(f.readers), cache: newLists(f.readers), began: time.Now(),
		urged: make(chan string), polls: map[string][]seat{}, badPolls: map[string][]judge.Span{}, unsubscribed: map[string][]judge.Span{}}
	a.name = fmt.Sprint(sdk.Name, " at ", host, " since ", judge.Clock(a.began))
	for i, name := range as.provides {
		port := uint16(appPort)
		if as.batches {
			port += uint16(i)
		}
		a.offers = append(a.offers, &offer{service: a.service(name), addr: netip.AddrPortFrom(host, port), cluster: as.cluster, version: version})
	}
	switch sdk {
	case watchSDK:
		a.discovery = startWatcher(a, branch(r))
	case ownSDK:
		a.discovery = startOwnClient(a, r)
	default:
		o := f.options(r, sdk, host)
		o.Observer, o.Namespace, o.Cluster = a, cmp.Or(as.borrowsIn, as.namespace), as.filter
		a.discovery = sdkmodel.StartDiscovery(o)
	}
	a.watch()
	f.appsMu.Lock()
	f.apps = append(f.apps, a)
	f.appsMu.Unlock()
	a.register()
	a.subscribeAll()
	a.noteSeat()
	return a
}

func (f *fleet) everyApp() []*app {
	f.appsMu.Lock()
	defer f.appsMu.Unlock()
	return slices.Clone(f.apps)
}

// anyApp is one that runs, and whose links a fault may hit.
func (f *fleet) anyApp(r *rand.Rand) *app {
	return pick(r, slices.DeleteFunc(f.everyApp(), func(a *app) bool { return a.gone() || a.host == f.network.origin })...)
}

// seatedAt are the replaceable applications at a node.
func (f *fleet) seatedAt(node int) []*app {
	return slices.DeleteFunc(f.everyApp(), func(a *app) bool { return a.steady || a.gone() || a.node() != node })
}

// urge has an event happen now to the first of some applications that is not busy.
func urge(apps []*app, event string) {
	for _, a := range apps {
		select {
		case a.urged <- event:
			return
		default:
		}
	}
}

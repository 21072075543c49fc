package simulation

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/netip"
	"slices"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/internal/system/clock"
	"github.com/rollcall-io/rollcall/internal/testkit/judge"
	"github.com/rollcall-io/rollcall/internal/testkit/sdkmodel"
)

var sdks = []sdkmodel.SDK{sdkmodel.Java, sdkmodel.Go, sdkmodel.Python, sdkmodel.Java1}

// What applications do, besides registering.
const (
	updated       = "an application changes its metadata"
	drained       = "an operator drains an instance"
	edited        = "a hook disables an instance"
	paused        = "an application deregisters and returns"
	rolledOut     = "an application is rolled out"
	processKilled = "an application is killed"
	hostDied      = "an application's host dies"
)

var (
	lastingEvents = []string{updated, drained, edited, paused}
	finalEvents   = []string{rolledOut, processKilled, hostDied}
)

// fleet is the applications. It is safe for concurrent use.
type fleet struct {
	readers *readers
	// ctx ends with the run, and changes when the applications begin nothing new.
	ctx, changes context.Context
	story        *story
	network      *network
	nodes        []int // in every client's list, also those that do not run
	hooks        *http.Client

	mu            sync.Mutex
	apps, current []*app // current has one for each slot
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

// launch starts an application in a slot, and returns once it has registered and subscribed.
func (f *fleet) launch(r *rand.Rand, slot int, sdk sdkmodel.SDK, gateway bool) *app {
	a := &app{fleet: f, host: f.network.newHost(), sdk: sdk, gateway: gateway, lists: newLists(f.readers), cache: newLists(f.readers)}
	a.badPolls = map[string][]judge.Span{}
	a.name = fmt.Sprint(sdk.Name, " at ", a.host)
	a.instance = judge.Instance{Service: services[slot%len(services)], IP: a.host.String(), Provider: a.name, Heartbeats: sdk.HTTP()}
	o := f.options(r, sdk, a.host)
	o.Observer = a
	a.discovery = sdkmodel.StartDiscovery(o)
	a.watchSeat()
	f.mu.Lock()
	if f.apps = append(f.apps, a); slot == len(f.current) {
		f.current = append(f.current, a)
	}
	f.current[slot] = a
	f.mu.Unlock()
	a.register()
	a.subscribe()
	return a
}

func (f *fleet) everyApp() []*app {
	f.mu.Lock()
	defer f.mu.Unlock()
	return slices.Clone(f.apps)
}

func (f *fleet) anyApp(r *rand.Rand) *app {
	f.mu.Lock()
	defer f.mu.Unlock()
	return pick(r, f.current...)
}

// live plays the events of a slot, beginning with its first application. A steady slot keeps that one.
func (f *fleet) live(r *rand.Rand, slot int, a *app, steady bool) {
	events := lastingEvents
	if !steady {
		events = slices.Concat(lastingEvents, finalEvents, finalEvents)
	}
	for clock.Sleep(f.changes, between(r, time.Second, 30*time.Second)) {
		event, away := pick(r, events...), between(r, 0, 20*time.Second)
		if event == edited && a.sdk.HTTP() { // there a PUT replaces the client's own registration
			event = drained
		}
		f.story.count(event)
		switch event {
		case updated:
			a.register()
		case drained:
			a.override(judge.Drain)
			a.stayOut(pick(r, f.nodes...), away)
			a.override(judge.Undrain)
		case edited:
			a.edit(false)
			a.stayOut(pick(r, f.nodes...), away)
			a.edit(true)
		case paused:
			a.deregister()
			clock.Sleep(f.changes, away)
			a.register()
		case rolledOut:
			next := f.launch(r, slot, pick(r, sdks...), false)
			a.override(judge.Drain)
			a.stayOut(pick(r, f.nodes...), away/4)
			a.deregister()
			a.exit()
			a = next
		default:
			a.die(event == hostDied)
			a = f.launch(r, slot, pick(r, sdks...), false)
		}
	}
}

package simulation

import (
	"context"
	"fmt"
	"net/netip"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/rollcall-io/rollcall/internal/system/clock"
	"github.com/rollcall-io/rollcall/internal/testkit/judge"
	"github.com/rollcall-io/rollcall/internal/testkit/sdkmodel"
)

const (
	appPort = 8080
	nowhere = -1
)

// role is what the applications of one slot have in common.
type role struct {
	namespace string
	// borrowsIn, unless empty, is the namespace that its SDK asks. Its lists are judged as those of namespace.
	borrowsIn string
	// provides has a service for each instance. If batches is set, they are of one service and registered in one call.
	provides []string
	batches  bool
	consumes []string
	// cluster is that of its instances, and filter, unless empty, the only one that it subscribes to.
	cluster, filter string
	gateway         bool // has more subscriptions than a connection gets for free
	steady          bool // is never replaced
}

// seat is a time in which a client had all its registrations and subscriptions at one node, by its own account, or at none.
type seat struct {
	judge.Span
	node int
}

// repeat is a registration that an SDK has made by itself.
type repeat struct {
	judge.Span
	service string
	all     []sdkmodel.Instance
}

// app is one process that provides and consumes services.
type app struct {
	*fleet
	role
	name      string
	host      netip.Addr
	sdk       sdkmodel.SDK
	discovery sdkmodel.Discovery
	offers    []*offer
	// lists has what the nodes have delivered, and cache what the SDK has kept of that. They differ after an empty list.
	lists, cache *lists
	// urged takes an event that is to meet a fault, unless it is busy.
	urged chan string

	from      origin // of the list that the SDK is taking
	stopWatch func()
	began     time.Time
	// died is when its process was killed or its host died. restarted is set if another has taken its address.
	died                time.Time
	hostDied, restarted bool

	mu      sync.Mutex // guards what follows
	seats   []seat
	repeats []repeat
	// polls has, by the service's name, the subscription that each successful poll has made or renewed.
	polls map[string][]seat
	// badPolls are those that failed or hung, and unsubscribed is when it had no subscription. Both are by the service's name.
	badPolls, unsubscribed map[string][]judge.Span
	left                   time.Time // when it ended in any way
}

// Received, Listed, IgnoredEmpty, Polled, Repeated and Failed make the app an observer of its SDK.
func (a *app) Received(_ string, node int, pushed bool) {
	a.from = origin{a.setup.first + node, pushed}
}

func (a *app) Listed(name string, body []byte) { a.hold(name, a.lists.parse(body), a.from) }

func (a *app) IgnoredEmpty(name string, body []byte) {
	a.lists.replace(a.service(name), a.lists.parse(body), a.from)
}

func (a *app) hold(name string, l list, from origin) {
	a.lists.replace(a.service(name), l, from)
	a.cache.replace(a.service(name), l, from)
}

func (a *app) service(name string) service {
	return service{a.namespace, strings.TrimPrefix(name, "DEFAULT_GROUP@@")}
}

func (a *app) Polled(service string, node int, began time.Time, err error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if err == nil {
		a.polls[service] = append(a.polls[service], seat{after(began, udpLease), a.setup.first + node})
	}
	if err != nil || time.Since(began) > judge.ResponseTime {
		a.badPolls[service] = append(a.badPolls[service], since(began))
	}
}

func (a *app) Repeated(service string, all []sdkmodel.Instance, began time.Time) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.repeats = append(a.repeats, repeat{since(began), service, all})
}

func (a *app) Failed(step sdkmodel.Step, err error) {
	a.story.log(hclog.Error, "%s: step %d failed: %v", a.name, step, err)
}

// seated is a client that stays with one node.
type seated interface {
	Settled() (node int, since time.Time, ok bool)
}

func (a *app) node() int {
	if client, stays := a.discovery.(seated); stays {
		if node, _, settled := client.Settled(); settled {
			return a.setup.first + node
		}
	}
	return nowhere
}

func (a *app) awaits(node int) bool {
	requester, isHTTP := a.discovery.(sdkmodel.Requester)
	return isHTTP && requester.Awaits(node-a.setup.first)
}

// The seat is noted every seatEvery, and the lists at every listsEvery of those times.
const seatEvery, listsEvery = 250 * time.Millisecond, 8

func (a *app) watch() {
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	a.stopWatch = inOrder(cancel, running.Wait, a.noteSeat)
	running.Go(func() {
		for n := 1; clock.Sleep(ctx, seatEvery); n++ {
			if a.noteSeat(); n%listsEvery == 0 {
				a.lists.stillHeld()
			}
		}
	})
}

func (a *app) noteSeat() {
	node := a.node()
	a.mu.Lock()
	defer a.mu.Unlock()
	if last := len(a.seats) - 1; last >= 0 && a.seats[last].node == node {
		a.seats[last].To = time.Now()
	} else {
		a.seats = append(a.seats, seat{since(time.Now()), node})
	}
}

// register registers the next version of each instance, all at the same time.
func (a *app) register() {
	if a.batches {
		a.registerBatch(len(a.offers))
		return
	}
	a.forAll(a.registerOne)
}

func (a *app) registerOne(o *offer) {
	o.version++
	in := o.described()
	a.insist(effects{o: registration(in)}, func() error { return a.discovery.Register(o.service.name, in) })
}

func (a *app) deregisterOne(o *offer) {
	a.insist(effects{o: {Op: judge.Deregister}}, func() error { return a.discovery.Deregister(o.service.name, o.described()) })
}

// registerBatch registers the first instances, and so withdraws the others.
func (a *app) registerBatch(count int) {
	e := effects{}
	var all []sdkmodel.Instance
	for i, o := range a.offers {
		if e[o] = (judge.Change{Op: judge.Deregister, Omitted: true}); i < count {
			o.version++
			e[o], all = registration(o.described()), append(all, o.described())
		}
	}
	a.insist(e, func() error { return a.discovery.(*sdkmodel.Naming).RegisterBatch(a.provides[0], all) })
}

func (a *app) forAll(call func(*offer)) {
	var calls sync.WaitGroup
	for _, o := range a.offers {
		calls.Go(func() { call(o) })
	}
	calls.Wait()
}

func (a *app) subscribeAll() {
	for i := 0; a.gateway && i < 45; i++ {
		a.subscribe(fmt.Sprint("backend-", i), a.began)
	}
	for _, name := range a.consumes {
		a.subscribe(name, a.began)
	}
}

// subscribe ends a time without that subscription.
func (a *app) subscribe(name string, without time.Time) {
	for a.discovery.Subscribe(name) != nil && clock.Sleep(a.ctx, time.Second) {
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	a.unsubscribed[name] = append(a.unsubscribed[name], since(without))
}

// die ends the process without a deregistration. If its host dies, no node hears of that.
func (a *app) die(withHost bool) {
	if a.died, a.hostDied = time.Now(), withHost; withHost {
		a.network.harm(silence(a.host)...)
	}
	for _, o := range a.offers {
		effects{o: {Op: judge.Die}}.record(a.died, nil)
	}
	a.exit()
}

func (a *app) exit() {
	a.endRecords()
	a.discovery.Close()
	a.mu.Lock()
	defer a.mu.Unlock()
	a.left = time.Now()
}

// gone reports whether the application has ended. Its fields then no longer change.
func (a *app) gone() bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return !a.left.IsZero()
}

func (a *app) endRecords() {
	a.stopWatch()
	a.lists.close()
	a.cache.close()
}

func (s seat) String() string {
	if s.node == nowhere {
		return s.Span.String() + " nowhere"
	}
	return s.Span.String() + " " + nodeID(s.node)
}

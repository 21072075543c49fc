package proofs

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/test/compat/agent"
	"github.com/rollcall-io/rollcall/test/compat/cluster"
)

// refusalApp is one SDK client that provides a gateway and consumes all services. Its methods judge in its own subtest.
type refusalApp struct {
	t       *testing.T
	w       *refusalWorld
	sdk     string
	agent   *agent.Agent
	client  *agent.Client
	gateway agent.Host
	feeds   map[string]*agent.Feed

	connections []string // that have published its gateway
	firstErrors int      // of its first lookups
	lookups     int
	slowest     time.Duration
	recovered   time.Duration
}

func (w *refusalWorld) join(t *testing.T, sdk string) *refusalApp {
	a := &refusalApp{t: t, w: w, sdk: sdk, agent: w.sdks.get(t, sdk), feeds: map[string]*agent.Feed{}}
	a.gateway = refusalHost(fmt.Sprint("127.9.1.", 1+slices.Index(grpcSDKs, sdk)), "sdk", sdk)
	t.Cleanup(func() {
		t.Logf("%s %s: %d errors at the start, %d connections, slowest of %d lookups %s, current after %s", w.name, sdk,
			a.firstErrors, len(a.connections), a.lookups, a.slowest.Round(time.Millisecond), a.recovered.Round(100*time.Millisecond))
	})
	return a
}

// open connects and registers. Before a reconnect the application must be at the first node, and SDKs choose at random.
func (a *refusalApp) open(servers []*cluster.Node) {
	first := a.w.cluster.Nodes[0].ID
	for range 40 {
		a.client = a.w.open(a.t, a.agent, a.w.account, servers...)
		_, err := a.client.Register(a.w.ctx, defaultGroup, refusalGateways, a.gateway)
		must(a.t, err)
		connection := a.w.connectionOf(a.gateway)
		if !a.w.reconnect || strings.Contains(connection, "_"+first+"_") {
			a.connections = []string{connection}
			return
		}
		a.w.close(a.t, a.client)
	}
	a.t.Fatalf("it never chose %s", first)
}

// subscribe looks each service up and listens to it. One that is refused may give an error, but never an empty list.
func (a *refusalApp) subscribe() {
	for _, service := range refusalServices {
		hosts, _, err := a.client.Lookup(a.w.ctx, defaultGroup, service)
		if err != nil {
			a.firstErrors++
			a.wasRefused(service, err)
		} else if refusalVersion(hosts) == 0 {
			a.t.Fatalf("the first lookup of %s returned %d instances without the marker, and no error", service, len(hosts))
		}
		a.feeds[service], err = a.client.Subscribe(a.w.ctx, defaultGroup, service)
		if err != nil {
			a.wasRefused(service, err)
		}
	}
}

func (a *refusalApp) wasRefused(service string, err error) {
	a.t.Helper()
	if a.w.reconnect || !a.w.mayRefuse(service) { // before a reconnect, the cause has not begun
		a.t.Fatal(err)
	}
	refusalSleep(a.w.ctx, time.Second) // the Go SDK gets its next error only after it has repeated its subscriptions
}

// refusalVersion is 0 for a list without the marker.
func refusalVersion(hosts []agent.Host) (version int) {
	if i := slices.IndexFunc(hosts, func(h agent.Host) bool { return h.IP == refusalMarker }); i >= 0 {
		version, _ = strconv.Atoi(hosts[i].Metadata["version"])
	}
	return version
}

// behind are the services whose listener has not been called with a version.
func (a *refusalApp) behind(version int) (stale []string) {
	for _, service := range refusalServices {
		feed := a.feeds[service]
		if feed.Len() == 0 || refusalVersion(feed.Since(feed.Len() - 1)[0].Hosts) != version {
			stale = append(stale, service)
		}
	}
	return stale
}

// currentWithin is how soon after a change the application must hold it.
func (a *refusalApp) currentWithin() time.Duration {
	if strings.HasPrefix(a.sdk, "py-") {
		return 33 * time.Second // that SDK's timer of 30 s, and the time for its calls
	}
	return 15 * time.Second
}

func (a *refusalApp) noteConnection() {
	id := a.w.connectionOf(a.gateway)
	if id != "" && !slices.Contains(a.connections, id) {
		a.connections = append(a.connections, id)
	}
}

// await notes the application's connections until a check passes.
func (a *refusalApp) await(within time.Duration, check func() error) {
	a.t.Helper()
	deadline := time.Now().Add(within)
	for {
		a.noteConnection()
		err := check()
		if err == nil {
			return
		}
		if time.Now().After(deadline) || a.w.ctx.Err() != nil {
			a.t.Fatal(err)
		}
		refusalSleep(a.w.ctx, 100*time.Millisecond)
	}
}

func (a *refusalApp) awaitListed() {
	a.await(refusalPatience, func() error { return a.listedSince(a.w.gateways.Len()) })
}

// listedSince fails unless the consumer's nth list and all later ones have the application's gateway.
func (a *refusalApp) listedSince(n int) error {
	lists := a.w.gateways.Since(max(n-1, 0))
	lacks := func(l agent.Line) bool {
		return !slices.ContainsFunc(l.Hosts, func(h agent.Host) bool { return h.IP == a.gateway.IP })
	}
	if len(lists) == 0 || slices.ContainsFunc(lists, lacks) {
		return errors.New("its gateway was missing from a consumer's list")
	}
	return nil
}

func (a *refusalApp) awaitReturn() {
	a.await(refusalPatience+a.currentWithin(), func() error {
		if len(a.connections) < 2 {
			return errors.New("it has not registered again")
		}
		return nil
	})
}

// checkWhileRefused checks that the other lists go on, that nobody waits, and that no forbidden list arrives.
func (a *refusalApp) checkWhileRefused() {
	const (
		followed   = 40 // services, by a connection without subscription memory
		lookingFor = 8 * time.Second
	)
	mustFollow := func(service string) bool { return !a.w.mayRefuse(service) }
	a.await(a.currentWithin(), func() error {
		stale := a.behind(2)
		if len(stale) > len(refusalServices)-followed || slices.ContainsFunc(stale, mustFollow) {
			return fmt.Errorf("during the refusals, these lists are not current: %v", stale)
		}
		return nil
	})
	for until := time.Now().Add(lookingFor); time.Now().Before(until); {
		a.noteConnection()
		a.lookUp()
		refusalSleep(a.w.ctx, 500*time.Millisecond)
	}
	if stale := a.behind(2); a.w.forbids && len(stale) != len(refusalSpecial) {
		a.t.Fatalf("it got a forbidden list: only %v are old", stale)
	}
}

// lookUp looks up each service that the SDK has a list of.
func (a *refusalApp) lookUp() {
	for _, service := range refusalServices {
		if a.feeds[service].Len() == 0 {
			continue
		}
		hosts, took, err := a.client.Lookup(a.w.ctx, defaultGroup, service)
		if err != nil || refusalVersion(hosts) == 0 {
			a.t.Fatalf("a lookup of the cached %s returned %d instances and the error %v", service, len(hosts), err)
		}
		a.slowest = max(a.slowest, took)
		a.lookups++
		if limit := *refusalsSlowestLookup; limit > 0 && took > limit+a.ownPauses(service) {
			a.t.Fatalf("a lookup of the cached %s took %s", service, took)
		}
	}
}

// ownPauses is how long the SDK itself may sleep in a lookup. Go 2.3.6 repeats a refused subscription before it uses
// its cache, and sleeps 100 ms after each of three errors. A node must send those, since that release calls itself 2.3.5.
func (a *refusalApp) ownPauses(service string) time.Duration {
	if a.sdk == "go-2.3.6" && a.w.mayRefuse(service) && !a.w.forbids { // it returns a 403 at once
		return 300 * time.Millisecond
	}
	return 0
}

func (a *refusalApp) awaitVersion(version int) {
	a.await(a.currentWithin(), func() error {
		if stale := a.behind(version); len(stale) > 0 {
			return fmt.Errorf("after the refusals, these lists lack version %d: %v", version, stale)
		}
		return nil
	})
}

// checkCallbacks fails for an empty or cut list.
func (a *refusalApp) checkCallbacks() {
	for service, feed := range a.feeds {
		for _, l := range feed.Since(0) {
			if refusalVersion(l.Hosts) == 0 {
				a.t.Fatalf("the listener of %s got %d instances without the marker", service, len(l.Hosts))
			}
		}
	}
}

// checkProvider fails if the application went from node to node, or if the consumer missed its gateway since its nth list.
func (a *refusalApp) checkProvider(n int) {
	most := 1 + a.w.moves
	if a.w.reconnect {
		most++
	}
	if len(a.connections) > most || a.w.connectionOf(a.gateway) == "" {
		a.t.Fatalf("it is not listed, or has registered over too many connections: %v", a.connections)
	}
	must(a.t, a.listedSince(n))
}

package main

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/test/compat/agent"
	"github.com/rollcall-io/rollcall/test/compat/cluster"
)

const (
	// currentWithin is how soon a list must be current. pythonRedo is that SDK's timer of 30 s, and the time for its calls.
	currentWithin, pythonRedo = 15 * time.Second, 33 * time.Second
	// maxOpens bounds the clients that are made until one has chosen the first node.
	maxOpens = 40
)

// application is one SDK client that provides a gateway and consumes all services.
type application struct {
	*agent.Client
	kind  string
	own   agent.Host
	feeds map[string]*agent.Feed

	connections []string // that have published its gateway
	slowest     time.Duration
	lookups     int
	errors      int // of its first lookups
	recovered   time.Duration
	failure     error
}

// openApplication connects and registers. Before a reconnect it must be at the first node, and SDKs choose at random.
func (w *world) openApplication(ctx context.Context, k sdk, servers []*cluster.Node) (a *application, err error) {
	a = &application{kind: k.kind, own: host(fmt.Sprint("127.9.1.", len(w.apps)+1), "sdk", k.kind), feeds: map[string]*agent.Feed{}}
	for range maxOpens {
		if a.Client, err = w.open(ctx, k.Agent, w.account, servers...); err != nil {
			return nil, err
		}
		if _, err := a.Register(ctx, group, gateways, a.own); err != nil {
			return nil, err
		}
		if id := w.connectionOf(ctx, a.own); !w.reconnect || strings.Contains(id, "_"+w.Nodes[0].ID+"_") {
			a.connections = []string{id}
			return a, nil
		}
		if err := a.Close(ctx); err != nil {
			return nil, err
		}
	}
	return nil, fmt.Errorf("%s never chose %s", k.kind, w.Nodes[0].ID)
}

// subscribe looks each service up and listens to it. An error is for the services that may be refused, and an empty list for none.
func (a *application) subscribe(ctx context.Context, mayFail func(service string) bool) error {
	for _, service := range services {
		hosts, _, err := a.Lookup(ctx, group, service)
		if err == nil && versionOf(hosts) == 0 {
			return fmt.Errorf("the first lookup of %s returned %d instances without the marker, and no error", service, len(hosts))
		}
		if err != nil {
			a.errors++
			sleep(ctx, time.Second) // the Go SDK gets its next error only after it has repeated its subscriptions
		}
		var errListen error
		if a.feeds[service], errListen = a.Subscribe(ctx, group, service); errListen != nil {
			err = errListen
			sleep(ctx, time.Second)
		}
		if err != nil && !mayFail(service) {
			return err
		}
	}
	return nil
}

// versionOf is 0 for a list without the marker.
func versionOf(hosts []agent.Host) (version int) {
	if i := slices.IndexFunc(hosts, func(h agent.Host) bool { return h.IP == markerIP }); i >= 0 {
		version, _ = strconv.Atoi(hosts[i].Metadata["version"])
	}
	return version
}

// behind are the services whose listener has not been called with a version.
func (a *application) behind(version int) (stale []string) {
	for _, service := range services {
		if feed := a.feeds[service]; feed.Len() == 0 || versionOf(feed.Since(feed.Len() - 1)[0].Hosts) != version {
			stale = append(stale, service)
		}
	}
	return stale
}

// patience is how soon after a change the application must hold it.
func (a *application) patience() time.Duration {
	if strings.HasPrefix(a.kind, "py-") {
		return pythonRedo
	}
	return currentWithin
}

// await notes the application's connections until there is no complaint.
func (a *application) await(ctx context.Context, w *world, within time.Duration, complaint func() error) error {
	for deadline := time.Now().Add(within); ; sleep(ctx, 100*time.Millisecond) {
		if id := w.connectionOf(ctx, a.own); id != "" && !slices.Contains(a.connections, id) {
			a.connections = append(a.connections, id)
		}
		if err := complaint(); err == nil || time.Now().After(deadline) || ctx.Err() != nil {
			return err
		}
	}
}

// lookUp looks up each service that the SDK has a list of.
func (a *application) lookUp(ctx context.Context) error {
	for _, service := range services {
		if a.feeds[service].Len() == 0 {
			continue
		}
		hosts, took, err := a.Lookup(ctx, group, service)
		if err != nil || versionOf(hosts) == 0 {
			return fmt.Errorf("a lookup of the cached %s returned %d instances and the error %v", service, len(hosts), err)
		}
		a.slowest, a.lookups = max(a.slowest, took), a.lookups+1
	}
	return nil
}

// checkCallbacks fails for an empty or cut list.
func (a *application) checkCallbacks() error {
	for service, feed := range a.feeds {
		for _, l := range feed.Since(0) {
			if versionOf(l.Hosts) == 0 {
				return fmt.Errorf("the listener of %s got %d instances without the marker", service, len(l.Hosts))
			}
		}
	}
	return nil
}

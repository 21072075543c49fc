package main

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/judge/versions"
	"github.com/rollcall-io/rollcall/test/compat/cluster"
	"github.com/rollcall-io/rollcall/test/compat/internal/fleet/gate"
)

// hearWithin is how long a listener may take to reconnect and to hear of a restore.
const hearWithin = 30 * time.Second

// drillConfigs are the publisher and the listeners of a drill. One goroutine calls its methods.
type drillConfigs struct {
	world   *world
	stop    context.CancelFunc // ends the publishes that come every second
	running sync.WaitGroup

	listeners []*listener
	opened    int // listeners, also those that were never served
	saved     int // the version in the last backup
	restores  []versions.Restore

	turn      sync.Mutex // held for a publish, and while none may be made; guards what follows
	publisher *publisher
	held      []heldVersion
}

// listener is an application that reads a configuration at its start, and then listens to it.
type listener struct {
	*configClient
	floor int
	first versions.Sighting
}

func (l *listener) start(ctx context.Context) error {
	for {
		content, err := l.Read(ctx, changingID)
		if content != "" {
			l.first = versions.Sighting{At: time.Now(), Content: content}
			l.feed, err = l.Listen(ctx, changingID)
			return err
		}
		if !sleep(ctx, attemptPause) { // a new gRPC client refuses calls until it has connected
			return fmt.Errorf("%s read nothing: %w", l.sdk.name, cmp.Or(err, ctx.Err()))
		}
	}
}

func (l *listener) view() versions.Client {
	v := l.configClient.view()
	v.Floor, v.Callbacks = l.floor, slices.Insert(v.Callbacks, 0, l.first)
	return v
}

func (l *listener) holds() string {
	if since := l.feed.Since(0); len(since) > 0 {
		return since[len(since)-1].Content
	}
	return l.first.Content
}

// heldVersion is what the cluster is known to have held from a time on.
type heldVersion struct {
	since   time.Time
	version int
}

func newDrillConfigs(w *world, log *faultLog) *drillConfigs {
	return &drillConfigs{world: w, publisher: &publisher{operator: operator{nodes: w.nodes, log: log, web: http.Client{Timeout: 5 * time.Second}}}}
}

// start gives each node a listener, and publishes every second until finish or the end of the context.
func (c *drillConfigs) start(ctx context.Context) error {
	first, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	if err := c.Publish(first); err != nil {
		return err
	}
	for node := range c.world.nodes { // in turn, as drillServices.start explains
		if err := c.arrive(first, time.Now(), []int{node}); err != nil {
			return err
		}
	}
	ctx, c.stop = context.WithCancel(ctx)
	c.running.Go(func() {
		for sleep(ctx, publishEvery) {
			_ = c.Quietly(func() error { return c.note(c.publisher.publish(context.WithoutCancel(ctx), changingID)) }) // a version may be missing
		}
	})
	return nil
}

// note records the version of a publish that was acknowledged. It needs the turn.
func (c *drillConfigs) note(err error) error {
	if err == nil {
		c.held = append(c.held, heldVersion{time.Now(), c.publisher.last})
	}
	return err
}

// insist needs the turn.
func (c *drillConfigs) insist(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	return c.note(c.publisher.insist(ctx, changingID))
}

func (c *drillConfigs) Publish(ctx context.Context) error {
	return c.Quietly(func() error { return c.insist(ctx) })
}

func (c *drillConfigs) Quietly(do func() error) error {
	c.turn.Lock()
	defer c.turn.Unlock()
	return do()
}

func (c *drillConfigs) Saving(ctx context.Context, do func() error) error {
	return c.Quietly(func() error {
		if err := c.insist(ctx); err != nil { // settles a publish whose outcome is unknown
			return err
		}
		c.saved = c.publisher.last
		return do()
	})
}

func (c *drillConfigs) Restoring(do func() error) error {
	return c.Quietly(func() error {
		c.restores = append(c.restores, versions.Restore{At: time.Now(), Version: c.saved})
		c.held = append(c.held, heldVersion{time.Now(), c.saved})
		return do()
	})
}

func (c *drillConfigs) AwaitRestored() error {
	return cluster.Poll(hearWithin, "not every listener holds the backup's version", func() bool {
		return !slices.ContainsFunc(c.listeners, func(l *listener) bool { return l.holds() != versions.Content(c.saved) })
	})
}

// arrive starts a listener at each of these nodes, and waits until it has a content.
func (c *drillConfigs) arrive(ctx context.Context, asOf time.Time, nodes []int) error {
	floor, arrived := c.oldestSince(asOf), make([]*listener, len(nodes))
	err := each(nodes, func(i, node int) error {
		name := fmt.Sprintf("listener-%d", c.opened+i+1)
		client, err := openConfigs(ctx, c.world, drillSDK, name, node)
		if err != nil {
			return err
		}
		defer client.gate.Steer(gate.Any)
		// Java names the folder after the servers, and each gate has an address of its own.
		ip, _, _ := strings.Cut(client.gate.Servers(), ":")
		client.sdk.name, client.Folder, arrived[i] = name, ip+"_", &listener{configClient: client, floor: floor}
		return arrived[i].start(ctx)
	})
	if c.opened += len(nodes); err == nil {
		c.listeners = append(c.listeners, arrived...)
	}
	return err
}

// oldestSince returns the lowest version that the cluster has held from t on.
func (c *drillConfigs) oldestSince(t time.Time) (version int) {
	c.turn.Lock()
	defer c.turn.Unlock()
	for _, h := range c.held {
		if !h.since.After(t) || h.version < version {
			version = h.version
		}
	}
	return version
}

// finish publishes the last version.
func (c *drillConfigs) finish(ctx context.Context) error {
	c.stop()
	c.running.Wait()
	return c.Publish(ctx)
}

func (c *drillConfigs) history() versions.History {
	c.turn.Lock()
	defer c.turn.Unlock()
	h := versions.History{Acknowledged: c.publisher.acknowledged, Last: c.publisher.last, Restores: c.restores}
	for _, l := range c.listeners {
		h.Clients = append(h.Clients, l.view())
	}
	return h
}

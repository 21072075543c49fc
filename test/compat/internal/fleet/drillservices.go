package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/judge"
	"github.com/rollcall-io/rollcall/test/compat/internal/fleet/gate"
	"github.com/rollcall-io/rollcall/test/compat/internal/fleet/plan"
)

// The services of a drill.
const (
	steadyService = "payments" // its providers run from start to end
	rolledService = "orders"   // each deployment replaces its providers
	addedService  = "search"   // it comes with the first deployment
)

// drillServices are the providers and consumers of a drill. One goroutine calls its methods.
type drillServices struct {
	world   *world
	log     *faultLog
	follow  func(*subscriber) // samples its cache until the drill ends
	running sync.WaitGroup

	instances   []*instance // each has a provider of its own
	rolled      []*instance // the present providers of rolledService
	deployed    time.Time
	subscribers []*subscriber
	opened      int             // consumers, also those that were never served
	firstLists  []judge.Finding // what was wrong with those of new consumers
}

func newDrillServices(ctx context.Context, w *world, log *faultLog, fail context.CancelCauseFunc) *drillServices {
	s := &drillServices{world: w, log: log}
	s.follow = func(c *subscriber) { s.running.Go(func() { fail(c.follow(ctx)) }) }
	return s
}

// start gives each node a provider of two services, and a consumer of all. The first providers open one after
// the other, because the SDK's loader of plug-ins is not safe for concurrent use until it has loaded them.
func (s *drillServices) start(ctx context.Context) (err error) {
	for _, node := range s.working() {
		if _, err := s.provide(ctx, steadyService, []int{node}); err != nil {
			return err
		}
	}
	if s.rolled, err = s.provide(ctx, rolledService, s.working()); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	return s.arrive(ctx, s.working())
}

func (s *drillServices) working() (nodes []int) {
	for node := range s.world.nodes {
		if s.log.working(node) {
			nodes = append(nodes, node)
		}
	}
	return nodes
}

// provide starts a provider at each of these nodes, on a new address.
func (s *drillServices) provide(ctx context.Context, service string, nodes []int) ([]*instance, error) {
	started := make([]*instance, len(nodes))
	err := each(nodes, func(i, node int) error {
		number := len(s.instances) + i + 1
		provider := plan.Provider{Name: fmt.Sprintf("provider-%d", number)}
		c, err := s.world.open(ctx, drillSDK, provider.Name, node)
		if err != nil {
			return err
		}
		defer c.gate.Steer(gate.Any)
		started[i] = &instance{Instance: plan.Instance{Service: service, IP: fmt.Sprintf("127.9.0.%d", number)}, provider: provider, client: c, log: s.log}
		return started[i].settle(ctx, judge.Change{Op: judge.Register, Weight: 1, Metadata: map[string]string{judge.VersionKey: "1"}})
	})
	started = slices.DeleteFunc(started, func(in *instance) bool { return in == nil })
	s.instances = append(s.instances, started...)
	return started, err
}

func (s *drillServices) Deploy(ctx context.Context) (err error) {
	nodes := s.working()
	if len(nodes) == 0 {
		return errors.New("no node works")
	}
	if s.deployed.IsZero() {
		if _, err := s.provide(ctx, addedService, nodes[:1]); err != nil {
			return err
		}
	}
	old := s.rolled
	if s.rolled, err = s.provide(ctx, rolledService, nodes); err != nil {
		return err
	}
	defer func() { s.deployed = time.Now() }()
	return each(old, func(_ int, in *instance) error {
		if err := in.settle(ctx, judge.Change{Op: judge.Deregister}); err != nil {
			return err
		}
		return in.client.Close(ctx)
	})
}

// arrive starts a consumer at each of these nodes. Its first lists must be exact.
func (s *drillServices) arrive(ctx context.Context, nodes []int) error {
	sleep(ctx, time.Until(s.deployed.Add(judge.OldClaimLimit)))
	arrived := make([]*subscriber, len(nodes))
	err := each(nodes, func(i, node int) error {
		name := fmt.Sprintf("consumer-%d", s.opened+i+1)
		c, err := s.world.open(ctx, drillSDK, name, node)
		if err != nil {
			return err
		}
		defer c.gate.Steer(gate.Any)
		c.sdk.name = name // all are of one SDK
		arrived[i] = &subscriber{client: c, log: s.log, services: []string{steadyService, rolledService, addedService}}
		if err := arrived[i].subscribe(ctx); err != nil {
			return err
		}
		return arrived[i].sample(ctx)
	})
	if s.opened += len(nodes); err != nil {
		return err
	}
	for _, c := range arrived {
		first := judge.Consumer{Name: c.sdk.name + " at its start", Lists: c.cache.snapshot()}
		s.firstLists = append(s.firstLists, judge.Judge(s.histories(), []judge.Consumer{first}).Findings...)
		s.follow(c)
	}
	s.subscribers = append(s.subscribers, arrived...)
	return nil
}

// histories and views carry no excuses: a drill cuts no connection and pauses nobody. See selfCloses for the one that applies.
func (s *drillServices) histories() (all []judge.Instance) {
	for _, in := range s.instances {
		h := in.history()
		h.Excuses = nil
		all = append(all, h)
	}
	return all
}

func (s *drillServices) views() (all []judge.Consumer) {
	for _, c := range s.subscribers {
		for _, view := range c.views() {
			view.Unsubscribed = nil
			all = append(all, view)
		}
	}
	return all
}

func (s *drillServices) links() map[string][]gate.Link {
	links := map[string][]gate.Link{}
	for _, in := range s.instances {
		links[in.provider.Name] = in.client.gate.Links()
	}
	for _, c := range s.subscribers {
		links[c.sdk.name] = c.gate.Links()
	}
	return links
}

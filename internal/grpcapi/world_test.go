package grpcapi_test

import (
	"context"
	"errors"
	"maps"
	"net"
	"net/netip"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"go.uber.org/goleak"
	"google.golang.org/grpc/test/bufconn"

	"github.com/rollcall-io/rollcall/internal/grpcapi"
	"github.com/rollcall-io/rollcall/internal/push"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/registry/notify"
	"github.com/rollcall-io/rollcall/internal/registry/roster"
	"github.com/rollcall-io/rollcall/internal/registry/timeline"
	"github.com/rollcall-io/rollcall/internal/security/anonymous"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"
	"github.com/rollcall-io/rollcall/internal/traffic/standing"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// world is a state without a log, with a Server over it.
type world struct {
	tb       testing.TB
	memory   *bufconn.Listener // nil on loopback
	server   *grpcapi.Server
	streams  *push.Streams
	metrics  *prometheus.Registry
	observer registry.SessionObserver

	mu        sync.Mutex
	condition roster.Condition
	services  map[registry.ServiceKey]*registry.Service
	sessions  map[string]*registry.Session
	switches  registry.Switches
	deleted   int64
	index     uint64
	clock     int64
	commands  []command.Command
	// before is called with each command before it is applied, without the lock. An error
	// is the command's outcome.
	before func(command.Command) error
}

// start runs a Server on loopback until the test ends. None of its timeouts expires on a slow machine;
// a test of a timeout uses startVirtual.
func start(tb testing.TB, change func(*grpcapi.Options)) *world {
	tb.Helper()
	return startOn(tb, nil, func(o *grpcapi.Options) {
		o.SetupWait, o.Publish.Hold, o.Publish.CommandTimeout = time.Hour, time.Hour, time.Hour
		o.Conn.AckTimeout, o.Conn.IdleAfter = time.Hour, time.Hour
		if change != nil {
			change(o)
		}
	})
}

// startVirtual runs a Server on a network in memory, for tests inside memnet.Test.
func startVirtual(tb testing.TB, change func(*grpcapi.Options)) *world {
	tb.Helper()
	return startOn(tb, bufconn.Listen(64<<10), change)
}

func startOn(tb testing.TB, memory *bufconn.Listener, change func(*grpcapi.Options)) *world {
	tb.Helper()
	w := &world{tb: tb, memory: memory, condition: roster.Serving,
		metrics: prometheus.NewRegistry(), services: make(map[registry.ServiceKey]*registry.Service),
		sessions: make(map[string]*registry.Session), switches: registry.DefaultSwitches(), index: 10, clock: 1_790_000_000_000}
	so := push.DefaultStreamsOptions()
	so.State, so.Current = w, func() bool { return true }
	w.streams = push.NewStreams(so)
	o := grpcapi.DefaultOptions()
	o.State, o.Writer, o.Pushes, o.Condition = w, w, w.streams, w.presentCondition
	o.Leaving, o.AwaitCurrent = func() bool { return false }, func(context.Context) {}
	o.CutOff = func() time.Time { return time.Time{} }
	o.Publish.IndexAt = func(context.Context, time.Time) uint64 { return w.Applied() }
	o.Publish.Lag = func() time.Duration { return 0 }
	o.Node, o.Epoch, o.Addr, o.Metrics = "n1", 1_790_000_000_000, "127.0.0.1:0", w.metrics
	o.Conn.SweepInterval = 20 * time.Millisecond
	if change != nil {
		change(&o)
	}
	allowance := anonymous.Nothing
	if o.Access == nil { // the test is not about accounts
		allowance, o.Access = anonymous.All, keys{}
	}
	if o.Anonymous == nil {
		o.Anonymous = func(netip.Addr, bool) anonymous.Allowance { return allowance }
	}
	if memory != nil {
		o.Listen = func(_, _ string) (net.Listener, error) { return memory, nil }
	}
	s, err := grpcapi.New(o)
	if err != nil {
		tb.Fatal(err)
	}
	if err := s.Listen(); err != nil {
		tb.Fatal(err)
	}
	w.server, w.observer = s, s.Sessions()
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan error, 2)
	go func() { done <- s.Run(ctx) }()
	go func() { done <- w.streams.Run(ctx) }()
	tb.Cleanup(func() {
		cancel()
		for range 2 {
			if err := <-done; !errors.Is(err, context.Canceled) {
				tb.Errorf("Run: %v", err)
			}
		}
	})
	return w
}

func (w *world) presentCondition() roster.Condition {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.condition
}

func (w *world) Applied() uint64 {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.index
}

// LastTime follows the clock, as the time of a log that is written all the while.
func (*world) LastTime() int64 { return time.Now().UnixMilli() }

// The world has no members, accounts, timeline, drains, other nodes or rival claims.
func (*world) Events(timeline.Query) []*timeline.Event          { return nil }
func (*world) Override(registry.InstanceKey) *registry.Override { return nil }
func (*world) StandingDrains() standing.Rules                   { return nil }
func (*world) Members() roster.Roster                           { return nil }
func (*world) Accounts() *account.Accounts                      { return nil }
func (*world) SessionNodes() []registry.SessionNode             { return nil }
func (*world) WaitingClaims(registry.InstanceKey) int           { return 0 }
func (*world) HidesOldClaims(string) bool                       { return false }

func (*world) Returning(*registry.SessionInfo, registry.ServiceKey, []registry.Spec) []registry.Spec {
	return nil
}

// set changes the world under its lock.
func (w *world) set(change func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	change()
}

func (w *world) Service(k registry.ServiceKey) *registry.Service {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.services[k]
}

func (w *world) Services(namespace string) (all []*registry.Service) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for k, s := range w.services {
		if k.Namespace == namespace {
			all = append(all, s)
		}
	}
	slices.SortFunc(all, func(a, b *registry.Service) int { return a.Key.Compare(b.Key) })
	return all
}

func (w *world) DeletedStamp() int64 {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.deleted
}

func (w *world) Switches() registry.Switches {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.switches
}

func (w *world) Session(id string) (*registry.Session, bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	s := w.sessions[id]
	return s, s != nil
}

func (w *world) SessionsOf(node string, epoch uint64, _ int) (refs []registry.SessionRef) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, id := range slices.Sorted(maps.Keys(w.sessions)) {
		if s := w.sessions[id]; s.Node == node && s.Epoch == epoch {
			refs = append(refs, registry.SessionRef{ID: id, Published: s.Published})
		}
	}
	return refs
}

// Propose applies a command at once.
func (w *world) Propose(_ context.Context, c command.Command) (command.Result, error) {
	w.mu.Lock()
	w.commands = append(w.commands, c)
	before := w.before
	w.mu.Unlock()
	if before != nil {
		if err := before(c); err != nil {
			return command.Result{}, err
		}
	}
	for _, key := range w.apply(c) {
		task := notify.ChangeTask{Kind: notify.TaskChange, Key: key, Since: time.Now()}
		w.streams.ServiceChanged(task)
		w.server.ServiceChanged(task)
	}
	return command.Result{}, nil
}

// The world never lags.
func (*world) ReadIndex(context.Context) (uint64, error) { return 0, nil }
func (*world) WaitApplied(context.Context, uint64) error { return nil }

// apply carries a command out and tells what changed.
func (w *world) apply(c command.Command) (changed []registry.ServiceKey) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.index++
	switch c := c.(type) {
	case command.SessionPublish:
		return w.applyPublish(c)
	case command.PublishBatch:
		for _, one := range c.Publishes {
			changed = append(changed, w.applyPublish(one)...)
		}
	case command.SessionClose:
		for _, item := range c.Items {
			if s := w.sessions[item.ID]; s != nil && s.Published <= item.Published {
				for _, p := range slices.Clone(s.Services) {
					changed = append(changed, w.publish(s, p.Service, nil)...)
				}
				delete(w.sessions, item.ID)
			}
		}
	case command.Register:
		return w.edit(c.Service, func(d *registry.Draft) { d.Put(&registry.Instance{Spec: c.Spec}) })
	case command.Deregister:
		return w.edit(c.Key.Service, func(d *registry.Draft) { d.Remove(c.Key.Address(), w.clock) })
	}
	return changed
}

func (w *world) applyPublish(c command.SessionPublish) []registry.ServiceKey {
	s := registry.Session{SessionInfo: c.Session}
	if had := w.sessions[c.Session.ID]; had != nil {
		s = *had
	}
	s.Published = w.index
	w.sessions[s.ID] = &s
	return w.publish(&s, c.Service, c.Specs)
}

// publish makes specs what a session publishes in a service.
func (w *world) publish(s *registry.Session, key registry.ServiceKey, specs []registry.Spec) []registry.ServiceKey {
	had := s.Publication(key)
	s.Services = slices.DeleteFunc(slices.Clone(s.Services), func(p registry.Publication) bool { return p.Service == key })
	if len(specs) > 0 {
		p := registry.Publication{Service: key}
		for _, spec := range specs {
			p.Addresses = append(p.Addresses, spec.Address)
		}
		s.Services = append(s.Services, p)
		slices.SortFunc(s.Services, func(a, b registry.Publication) int { return a.Service.Compare(b.Service) })
	} else if len(s.Services) == 0 {
		delete(w.sessions, s.ID)
	}
	return w.edit(key, func(d *registry.Draft) {
		for _, a := range had {
			if in := d.Service().Instance(a); in != nil && in.Session == s.ID {
				d.Remove(a, w.clock)
			}
		}
		for _, spec := range specs {
			d.Put(&registry.Instance{Spec: spec, Session: s.ID})
		}
	})
}

// edit changes a service and stamps it. It needs mu.
func (w *world) edit(key registry.ServiceKey, change func(*registry.Draft)) []registry.ServiceKey {
	d := registry.NewDraft(key, w.clock)
	if s := w.services[key]; s != nil {
		d = registry.Edit(s)
	}
	change(d)
	d.Touch(w.index, w.clock)
	w.services[key] = d.Service()
	return []registry.ServiceKey{key}
}

// changed edits a service as another node's command would, and feeds the change.
func (w *world) changed(key registry.ServiceKey, change func(*registry.Draft)) {
	w.mu.Lock()
	w.index++
	w.edit(key, change)
	w.mu.Unlock()
	task := notify.ChangeTask{Kind: notify.TaskChange, Key: key, Since: time.Now()}
	w.streams.ServiceChanged(task)
	w.server.ServiceChanged(task)
}

// put is a change that adds or replaces an instance.
func put(ip string, port uint16) func(*registry.Draft) {
	return func(d *registry.Draft) {
		d.Put(&registry.Instance{Spec: registry.Spec{
			Address: registry.Address{Cluster: registry.DefaultCluster, IP: ip, Port: port}, Ephemeral: true, Enabled: true, Healthy: true, Weight: 1,
		}})
	}
}

// instances are the ips of a service, in order.
func (w *world) instances(name string) []string {
	s := w.Service(key(name))
	ips := []string{}
	if s != nil {
		for _, in := range s.Instances() {
			ips = append(ips, in.IP)
		}
	}
	return ips
}

// proposed is how many commands of the type of c were proposed.
func proposed[C command.Command](w *world) (n int) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, c := range w.commands {
		if _, is := c.(C); is {
			n++
		}
	}
	return n
}

func key(name string) registry.ServiceKey { return registry.NewServiceKey("", "", name) }

func (w *world) until(what string, cond func() bool) {
	w.tb.Helper()
	wait.Until(w.tb, what, cond)
}

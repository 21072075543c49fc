package push

import (
	"context"
	"fmt"
	"net"
	"sync"
	"sync/atomic"

	"golang.org/x/sync/errgroup"

	"github.com/rollcall-io/rollcall/internal/push/schedule"
	"github.com/rollcall-io/rollcall/internal/push/udp"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/notify"
)

// Pusher keeps this node's UDP subscribers and sends them packets. Make one with New and
// run it with Run; all other methods are safe for concurrent use and never wait for the
// network, save those that ask other nodes.
type Pusher struct {
	opts    Options
	socket  udp.Socket
	metrics *metrics

	total, failed atomic.Uint64

	schedule *schedule.Schedule

	headStarts sync.WaitGroup // the schedule's senders add to it
	stopped    chan struct{}  // closed when those have ended
	stopOnce   sync.Once

	// mu guards all below. The schedule's lock may be taken under it, and no other.
	mu     sync.Mutex
	subs   map[subscriberKey]*subscriber
	byAddr map[addrKey][]*subscriber
	lastID map[addrKey]int64 // of a packet, for the addresses in byAddr
	topics map[registry.ServiceKey]*topic
	named  udp.Strangers
}

// topic is a service that has subscribers.
type topic struct {
	*schedule.Topic
	subs map[*subscriber]struct{}
}

// New opens the socket and registers the metrics. Whoever makes a Pusher must Run it or
// Close it.
func New(opts Options) (*Pusher, error) {
	if err := opts.validate(); err != nil {
		return nil, fmt.Errorf("push options: %w", err)
	}
	socket, err := udp.Open(opts.Addr)
	if err != nil {
		return nil, err
	}
	p := &Pusher{
		opts: opts, socket: socket, stopped: make(chan struct{}),
		subs: make(map[subscriberKey]*subscriber), byAddr: make(map[addrKey][]*subscriber), lastID: make(map[addrKey]int64),
		topics: make(map[registry.ServiceKey]*topic), named: udp.NewStrangers(),
	}
	p.schedule = schedule.New(schedule.Options{
		Service: opts.State.Service, Current: opts.Current, Deliver: p.deliver,
		MinMerge: opts.MinMerge, MaxMerge: opts.MaxMerge, Senders: opts.Senders,
	})
	p.metrics = newMetrics(opts.Metrics, p)
	return p, nil
}

// Close closes the socket of a Pusher that was never run.
func (p *Pusher) Close() error { return p.socket.Close() }

// Addr is the address of the socket.
func (p *Pusher) Addr() net.Addr { return p.socket.Addr() }

// Run sends until ctx ends, then closes the socket and waits for its goroutines. Its
// error is that of ctx, or of a socket that broke.
func (p *Pusher) Run(ctx context.Context) error {
	group, ctx := errgroup.WithContext(ctx)
	group.Go(func() error {
		<-ctx.Done()
		_ = p.Close() // ends Read
		return ctx.Err()
	})
	group.Go(func() error { return p.socket.Read(ctx, p.acknowledged) })
	group.Go(func() error { return p.schedule.Run(ctx) })
	group.Go(func() error { return p.runSweep(ctx) })
	err := group.Wait()
	p.stopOnce.Do(func() { close(p.stopped) })
	p.headStarts.Wait()
	return err
}

// ServiceChanged takes a task of the change feed: the service's subscribers are due.
func (p *Pusher) ServiceChanged(task notify.ChangeTask) { p.schedule.Changed(task) }

package loadgen

import (
	"context"
	"fmt"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/rollcall-io/rollcall/internal/grpcapi/simclient"
	domain "github.com/rollcall-io/rollcall/internal/registry"
)

// connections are gRPC clients, spread over the nodes. Closing them removes their instances.
type connections []*simclient.Client

// close skips clients that never connected.
func (c connections) close() {
	var closing sync.WaitGroup
	for _, client := range c {
		if client != nil {
			closing.Go(client.Close)
		}
	}
	closing.Wait()
}

// connect opens a connection with the fleet's account, and returns when the server takes its calls.
func (f *fleet) connect(ctx context.Context, o simclient.Options) (*simclient.Client, error) {
	return f.dial(ctx, ctx, o, awaitSetUp)
}

// dial opens n connections. pushed, unless nil, gets the lists of each.
func (r *run) dial(ctx context.Context, n int, pushed func(client int, hosts []simclient.Instance)) (connections, error) {
	addrs, err := r.opts.grpcAddrs()
	var all connections
	for i := 0; i < n && err == nil; i++ {
		o := simclient.Options{Addr: addrs[i%len(addrs)]}
		if pushed != nil {
			o.Pushed = func(hosts []simclient.Instance) { pushed(i, hosts) }
		}
		var c *simclient.Client
		if c, err = r.fleet.connect(ctx, o); err == nil {
			all = append(all, c)
		}
	}
	if err != nil {
		all.close()
		return nil, err
	}
	return all, nil
}

// during sends requests for the run's duration, at most n unless that is 0.
func (r *run) during(ctx context.Context, n int, send func(ctx context.Context, i, worker int) error) tally {
	bounded, cancel := context.WithTimeout(ctx, r.opts.Duration)
	defer cancel()
	// Requests get ctx: a server that sees the deadline fails a call before this side's timer ends it.
	return r.each(bounded, n, func(_ context.Context, i, worker int) error { return send(ctx, i, worker) })
}

// grpcRegistrations adds an instance with each call. A connection has one in a service, and ten share
// each service. The load ends early when a connection has reached its limit of services.
func (r *run) grpcRegistrations(ctx context.Context) (tally, error) {
	clients, err := r.dial(ctx, r.opts.Conns, nil)
	if err != nil {
		return tally{}, err
	}
	defer clients.close()
	teams := (len(clients) + instancesPerService - 1) / instancesPerService
	n := min(r.opts.Instances, len(clients)*domain.MaxSessionServices)
	return r.during(ctx, n, func(ctx context.Context, i, _ int) error {
		client, round := i%len(clients), i/len(clients)
		service := r.fleet.service((round*teams)*instancesPerService + client)
		return clients[client].Register(ctx, service, simclient.Instance{IP: ipOf(i), Port: 8080, Metadata: map[string]string{"zone": "a"}})
	}), nil
}

// populate registers services of ten instances, and returns their owners and their number. The last
// connection owns nothing.
func (r *run) populate(ctx context.Context) (connections, int, error) {
	services := max(1, min(r.opts.Instances, population)/instancesPerService)
	r.fleet.opts.Instances = services * instancesPerService
	owners, err := r.dial(ctx, instancesPerService+1, nil)
	if err != nil {
		return nil, 0, err
	}
	t := r.each(ctx, r.fleet.opts.Instances, func(ctx context.Context, i, _ int) error {
		metadata := map[string]string{"service": strconv.Itoa(i / instancesPerService)}
		return owners[i%instancesPerService].Register(ctx, r.fleet.service(i), simclient.Instance{IP: ipOf(i), Port: 8080, Metadata: metadata})
	})
	if err = t.first; err == nil {
		err = r.awaitPopulation(ctx)
	}
	if err != nil {
		owners.close()
	}
	return owners, services, err
}

func (r *run) grpcQueries(ctx context.Context) (tally, error) {
	owners, services, err := r.populate(ctx)
	if err != nil {
		return tally{}, err
	}
	defer owners.close()
	clients, err := r.dial(ctx, r.opts.Conns, nil)
	if err != nil {
		return tally{}, err
	}
	defer clients.close()
	return r.during(ctx, 0, func(ctx context.Context, i, worker int) error {
		hosts, err := clients[worker].Query(ctx, r.fleet.service(i%services*instancesPerService))
		if err == nil && len(hosts) != instancesPerService {
			err = fmt.Errorf("a list has %d of %d instances", len(hosts), instancesPerService)
		}
		return err
	}), nil
}

// rollout follows the newest change of one service to its subscribers. Odd revisions add an instance
// and even ones remove it: not every server pushes a change of metadata.
type rollout struct {
	revision atomic.Int64
	seen     []int64       // by subscriber, whose goroutine alone uses its element
	arrived  chan struct{} // one for each subscriber that has the revision
}

func (d *rollout) received(client, hosts int) {
	if revision := d.revision.Load(); hosts == instancesPerService+int(revision%2) && revision > d.seen[client] {
		d.seen[client] = revision
		d.arrived <- struct{}{}
	}
}

// grpcDeliveries subscribes every connection to every service and counts the lists that arrive. Each
// service changes again as soon as all have its last change.
func (r *run) grpcDeliveries(ctx context.Context) (tally, error) {
	owners, services, err := r.populate(ctx)
	if err != nil {
		return tally{}, err
	}
	defer owners.close()
	rollouts := make([]rollout, services)
	for s := range rollouts {
		rollouts[s].seen, rollouts[s].arrived = make([]int64, r.opts.Conns), make(chan struct{}, r.opts.Conns)
	}
	clients, err := r.dial(ctx, r.opts.Conns, func(client int, hosts []simclient.Instance) {
		for _, h := range hosts {
			if s, err := strconv.Atoi(h.Metadata["service"]); err == nil && 0 <= s && s < services {
				rollouts[s].received(client, len(hosts))
				return
			}
		}
	})
	if err != nil {
		return tally{}, err
	}
	defer clients.close()
	t := r.each(ctx, len(clients)*services, func(ctx context.Context, i, _ int) error {
		_, err := clients[i%len(clients)].Subscribe(ctx, r.fleet.service(i/len(clients)*instancesPerService))
		return err
	})
	if t.first != nil {
		return tally{}, t.first
	}
	t = r.drive(ctx, loop{workers: services, window: r.opts.Duration, stopOnFailure: true, send: func(ctx context.Context, _, service int) error {
		return r.rollOut(ctx, owners[instancesPerService], service, &rollouts[service])
	}})
	if t.first != nil {
		return tally{}, t.err()
	}
	t.done *= len(clients) // each change reached all of them
	return t, nil
}

// rollOut changes a service and returns when all subscribers have the change.
func (r *run) rollOut(ctx context.Context, owner *simclient.Client, service int, d *rollout) error {
	change := owner.Deregister
	if d.revision.Add(1)%2 == 1 {
		change = owner.Register
	}
	if err := change(ctx, r.fleet.service(service*instancesPerService), simclient.Instance{IP: ipOf(population), Port: 8080}); err != nil {
		return err
	}
	late := time.After(answerTimeout)
	for range d.seen {
		select {
		case <-d.arrived:
		case <-late:
			return fmt.Errorf("a change was not pushed within %s", answerTimeout)
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	return nil
}

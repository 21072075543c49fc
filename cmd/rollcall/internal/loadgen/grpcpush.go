package loadgen

import (
	"context"
	"strconv"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/internal/grpcapi/simclient"
	"github.com/rollcall-io/rollcall/internal/system/clock"
)

// changeKey is the metadata entry that numbers the changes of a run.
const changeKey = "change"

// push has every client subscribe to its own service, then changes instances at the run's rate.
func (g *grpcRun) push(ctx context.Context) (Report, error) {
	register, err := g.register(ctx)
	if err != nil {
		return Report{}, err
	}
	subscribe, err := g.phase(ctx, "subscribe", func() tally {
		return g.each(ctx, len(g.clients), func(ctx context.Context, i, _ int) error {
			_, err := g.clients[i].Subscribe(ctx, g.fleet.service(i))
			return err
		})
	})
	if err != nil {
		return Report{}, err
	}
	change, err := g.phase(ctx, "change", func() tally {
		return g.drive(ctx, g.paced(time.Second/time.Duration(g.opts.Rate), g.change))
	})
	if err != nil {
		return Report{}, err
	}
	pushed := g.pushes.report(ctx, change)
	whole := pushed
	whole.Op, whole.Phases = OpGRPC, []Report{register, subscribe, change, pushed}
	return whole, nil
}

// change makes change number n. Changes go round the services, then round their instances.
func (g *grpcRun) change(ctx context.Context, n, _ int) error {
	services := (len(g.clients) + instancesPerService - 1) / instancesPerService
	i := min(n%services*instancesPerService+n/services%instancesPerService, len(g.clients)-1)
	g.pushes.turns[i].Lock()
	defer g.pushes.turns[i].Unlock()
	return g.publish(ctx, i, map[string]string{changeKey: strconv.Itoa(g.pushes.expect(i))})
}

// pushes measures the time from sending a change to its arrival at each subscriber on another
// node. It is safe for concurrent use.
type pushes struct {
	nodes int
	// turns keep the changes of one instance in the order of their numbers.
	turns []sync.Mutex

	mu        sync.Mutex
	changes   int
	awaited   map[delivery][]change
	latencies []time.Duration
}

// delivery is the way from an instance to a subscriber.
type delivery struct {
	ip         string
	subscriber int
}

type change struct {
	number int
	sent   time.Time
}

func newPushes(o Options) *pushes {
	return &pushes{nodes: len(o.Addrs), turns: make([]sync.Mutex, o.Instances), awaited: make(map[delivery][]change)}
}

// expect notes that instance i is about to change and returns the change's number.
func (p *pushes) expect(i int) int {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.changes++
	first := i - i%instancesPerService
	for s := first; s < min(first+instancesPerService, len(p.turns)); s++ {
		if p.nodes == 1 || s%p.nodes != i%p.nodes {
			d := delivery{ipOf(i), s}
			p.awaited[d] = append(p.awaited[d], change{p.changes, time.Now()})
		}
	}
	return p.changes
}

// received takes a pushed list. The server merges changes, so one also delivers all before it.
func (p *pushes) received(subscriber int, hosts []simclient.Instance) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, host := range hosts {
		number, _ := strconv.Atoi(host.Metadata[changeKey]) // 0 before the first change
		d := delivery{host.IP, subscriber}
		waiting := p.awaited[d]
		for ; len(waiting) > 0 && waiting[0].number <= number; waiting = waiting[1:] {
			p.latencies = append(p.latencies, time.Since(waiting[0].sent))
		}
		if p.awaited[d] = waiting; len(waiting) == 0 {
			delete(p.awaited, d)
		}
	}
}

func (p *pushes) outstanding() (n int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, waiting := range p.awaited {
		n += len(waiting)
	}
	return n
}

// report waits for the last pushes of the phase that made the changes. Those that do not come fail.
func (p *pushes) report(ctx context.Context, changes Report) Report {
	ctx, cancel := context.WithTimeout(ctx, answerTimeout)
	defer cancel()
	r := changes
	r.Op, r.Failed = "push", p.outstanding()
	for r.Failed > 0 && clock.Sleep(ctx, 20*time.Millisecond) {
		r.Failed = p.outstanding()
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	r.Done, r.PerSecond = len(p.latencies), float64(len(p.latencies))/r.Seconds
	r.Samples = len(p.latencies)
	r.P50Ms, r.P99Ms, r.MaxMs = percentiles(p.latencies)
	return r
}

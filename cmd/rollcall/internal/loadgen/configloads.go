package loadgen

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"
)

const (
	// contentSize is the size of every content, in bytes.
	contentSize = 1 << 10
	// fanOutRounds is how often one turn notifies all listeners.
	fanOutRounds = 3
)

var contentLines = strings.Repeat("spring.datasource.hikari.maximum-pool-size=20\n", contentSize)[:contentSize]

// contentOf is a properties file that differs for each number.
func contentOf(n int) string {
	first := "revision=" + strconv.Itoa(n) + "\n"
	return first + contentLines[:contentSize-len(first)]
}

// configRun is one turn of one load on one server. Client i is connected to node i, modulo the nodes.
type configRun struct {
	*run
	protocol configProtocol
	clients  []configClient
	// keys is the number of configurations that may exist.
	keys int
}

func (r *configRun) dataID(key int) string { return r.opts.Prefix + "-" + strconv.Itoa(key) }

// forEach runs n steps, Options.Conns at a time, and returns the first failure.
func (r *configRun) forEach(ctx context.Context, n int, step func(ctx context.Context, i int) error) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	r.each(ctx, n, func(ctx context.Context, i, _ int) error {
		if err := step(ctx, i); err != nil {
			cancel(err)
		}
		return nil
	})
	return context.Cause(ctx)
}

// prepare connects clients, and publishes content 0 under some keys.
func (r *configRun) prepare(ctx context.Context, clients, keys int) error {
	r.clients = make([]configClient, max(clients, len(r.opts.Addrs)))
	err := r.forEach(ctx, len(r.clients), func(ctx context.Context, i int) (err error) {
		r.clients[i], err = r.protocol.connect(ctx, r.fleet, i)
		return err
	})
	if err != nil {
		return err
	}
	r.keys = keys
	err = r.forEach(ctx, keys, func(ctx context.Context, key int) error { return r.publish(ctx, key, key, 0) })
	if err != nil {
		return err
	}
	return r.forEach(ctx, keys, func(ctx context.Context, key int) error { return r.everywhere(ctx, key, 0) })
}

// publish waits for the response in any case: an abandoned publish could take effect after the clean-up.
func (r *configRun) publish(ctx context.Context, client, key, content int) error {
	return r.clients[client%len(r.clients)].publish(context.WithoutCancel(ctx), r.dataID(key), contentOf(content))
}

var errStale = errors.New("a node does not serve the content that was published")

func (r *configRun) expect(ctx context.Context, client, key int, want string) error {
	got, err := r.clients[client%len(r.clients)].read(ctx, r.dataID(key))
	if err == nil && got != want {
		return errStale
	}
	return err
}

// everywhere returns when every node serves a content.
func (r *configRun) everywhere(ctx context.Context, key, content int) error {
	for node := range r.opts.Addrs {
		if err := settle(ctx, func() error { return r.expect(ctx, node, key, contentOf(content)) }); err != nil {
			return err
		}
	}
	return nil
}

// finish removes the configurations, also when the run was cut off, and disconnects.
func (r *configRun) finish() (err error) {
	ctx, cancel := context.WithTimeout(context.Background(), cleanUpTimeout)
	defer cancel()
	if r.keys > 0 {
		err = r.forEach(ctx, r.keys, func(ctx context.Context, key int) error {
			return r.clients[key%len(r.clients)].remove(ctx, r.dataID(key))
		})
	}
	for _, c := range r.clients {
		if c != nil {
			c.close()
		}
	}
	if err != nil {
		return fmt.Errorf("remove the configurations: %w", err)
	}
	return nil
}

// rate sends requests for the run's duration, and returns their number per second.
func (r *configRun) rate(ctx context.Context, send func(ctx context.Context, i, client int) error) ([]float64, error) {
	if err := r.prepare(ctx, r.opts.Conns, min(r.opts.Instances, population)); err != nil {
		return nil, err
	}
	t := r.during(ctx, 0, send)
	return []float64{t.perSecond()}, t.err()
}

// sample takes n samples, one after the other, and ends at the first failure.
func (r *configRun) sample(ctx context.Context, n int, take func(i int) (float64, error)) ([]float64, error) {
	samples := make([]float64, n)
	t := r.drive(ctx, loop{workers: 1, n: n, stopOnFailure: true, send: func(_ context.Context, i, _ int) (err error) {
		samples[i], err = take(i)
		return err
	}})
	return samples, t.first
}

func (r *configRun) publishes(ctx context.Context, _ int) ([]float64, error) {
	return r.rate(ctx, func(ctx context.Context, i, client int) error { return r.publish(ctx, client, i%r.keys, i+1) })
}

func (r *configRun) reads(ctx context.Context, _ int) ([]float64, error) {
	want := contentOf(0)
	return r.rate(ctx, func(ctx context.Context, i, client int) error { return r.expect(ctx, client, i%r.keys, want) })
}

// route is the nodes of writer and reader for sample i. It goes through all pairs of different nodes.
func (r *configRun) route(i int) (writer, reader int) {
	n := len(r.opts.Addrs)
	return i % n, (i + 1 + i/n%max(n-1, 1)) % n
}

// staleReads reads on another node as soon as a publish has returned. A sample is 1 for a stale read.
func (r *configRun) staleReads(ctx context.Context, n int) ([]float64, error) {
	if err := r.prepare(ctx, 0, 1); err != nil {
		return nil, err
	}
	return r.sample(ctx, n, func(i int) (float64, error) {
		writer, reader := r.route(i)
		err := r.publish(ctx, writer, 0, i+1)
		if err == nil {
			err = r.expect(ctx, reader, 0, contentOf(i+1))
		}
		if errors.Is(err, errStale) {
			return 1, nil
		}
		return 0, err
	})
}

// notifications has a listener on another node than the writer. Each node's listener has its own key.
func (r *configRun) notifications(ctx context.Context, n int) ([]float64, error) {
	if err := r.prepare(ctx, 0, len(r.opts.Addrs)); err != nil {
		return nil, err
	}
	held := make([]int, r.keys)
	return r.sample(ctx, n, func(i int) (float64, error) {
		writer, reader := r.route(i)
		held[reader]++
		return r.notify(ctx, writer, r.clients[reader:reader+1], reader, held[reader]-1)
	})
}

// fanOut has Options.Listeners connections listen to one key.
func (r *configRun) fanOut(ctx context.Context, _ int) ([]float64, error) {
	if err := r.prepare(ctx, r.opts.Listeners, 1); err != nil {
		return nil, err
	}
	return r.sample(ctx, fanOutRounds, func(i int) (float64, error) {
		return r.notify(ctx, i, r.clients[:r.opts.Listeners], 0, i)
	})
}

// notify publishes the content after the one that listeners hold, and returns the milliseconds from the
// start of that call until the last has heard of it.
func (r *configRun) notify(ctx context.Context, writer int, listeners []configClient, key, held int) (float64, error) {
	ctx, cancel := context.WithCancel(ctx) // ends long polls
	defer cancel()
	heard := make([]<-chan notification, len(listeners))
	err := r.forEach(ctx, len(listeners), func(_ context.Context, i int) (err error) {
		heard[i], err = listeners[i].listen(ctx, r.dataID(key), contentOf(held))
		return err
	})
	if err != nil {
		return 0, err
	}
	began := time.Now()
	if err := r.publish(ctx, writer, key, held+1); err != nil {
		return 0, err
	}
	last, err := lastNotification(ctx, heard, began)
	if err != nil {
		return 0, err
	}
	if err := r.everywhere(ctx, key, held+1); err != nil {
		return 0, err
	}
	return last.Seconds() * 1000, r.forEach(ctx, len(listeners), func(_ context.Context, i int) error {
		return listeners[i].report(ctx, r.dataID(key), contentOf(held+1))
	})
}

func lastNotification(ctx context.Context, heard []<-chan notification, began time.Time) (last time.Duration, err error) {
	ctx, cancel := context.WithTimeoutCause(ctx, answerTimeout, fmt.Errorf("a listener was not notified within %s", answerTimeout))
	defer cancel()
	for _, one := range heard {
		select {
		case n := <-one:
			if n.err != nil {
				return 0, n.err
			}
			if n.at.Before(began) {
				return 0, errors.New("a listener was notified before the publish")
			}
			last = max(last, n.at.Sub(began))
		case <-ctx.Done():
			return 0, context.Cause(ctx)
		}
	}
	return last, nil
}

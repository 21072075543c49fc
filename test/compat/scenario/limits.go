package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/test/compat/agent"
	"github.com/rollcall-io/rollcall/test/compat/cluster"
)

const (
	largeName    = "a large list is pushed while a subscriber hangs"
	largeService = "large"
	largeSize    = 20_000
	largeBatch   = 2_500 // fits in a log entry
	// pythonSize fits in 4 MiB, the most that the Python SDK receives whatever it is configured to.
	pythonSize = 15_000
	// changeAgain is longer than two repeats of a push take.
	changeAgain = 20 * time.Second
)

// large is a service of the greatest size. Its publishers are Go clients, and so is a subscriber whose
// callback never returns: that SDK then neither acknowledges nor reads its stream.
type large struct {
	*kit
	size int
	hung *agent.Client
	at   *cluster.Node   // where all subscribers connect
	pubs []*agent.Client // the first publishes the instance that changes
}

// runLarge reads counters of the whole cluster, so nothing else may use it meanwhile.
func runLarge(ctx context.Context, t *table, kits []*kit) {
	at := slices.IndexFunc(kits, func(k *kit) bool { return k.kind == measuredKind })
	if at < 0 {
		return
	}
	l := &large{kit: kits[at], size: 1}
	if !t.judge(ctx, l.kind, "a push that is not acknowledged is sent again", l.hang) {
		return
	}
	bySize := slices.SortedStableFunc(slices.Values(kits), func(a, b *kit) int { return sizeFor(a) - sizeFor(b) })
	for _, k := range bySize { // in turn: decoding such lists takes a core
		name := fmt.Sprintf("%s: %d instances", largeName, sizeFor(k))
		t.judge(ctx, k.kind, name, func(ctx context.Context) error { return l.push(ctx, k) })
	}
	t.judge(ctx, l.kind, "a subscriber that stopped reading is dropped", l.drop)
}

func sizeFor(k *kit) int {
	if strings.HasPrefix(k.kind, "py-") {
		return pythonSize
	}
	return largeSize
}

// change publishes the first instance with new metadata.
func (l *large) change(ctx context.Context, value string) error {
	_, err := l.pubs[0].Register(ctx, group, largeService, with(instance(1), "change", value))
	return err
}

func (l *large) hang(ctx context.Context) error {
	const repeats = "rollcall_grpc_push_retries_total"
	pub, hung, _, at, err := l.pair(ctx)
	if err != nil {
		return err
	}
	l.hung, l.at, l.pubs = hung, at, []*agent.Client{pub}
	before, err := metric(ctx, repeats, at)
	if err = errors.Join(err, hung.Hang(ctx, group, largeService)); err != nil {
		return err
	}
	return l.changeUntil(ctx, repeats, before+2) // a push right after a subscription is repeated once anyway
}

// changeUntil makes a change and waits for a metric. It changes again from time to time, because a
// subscriber that reconnected meanwhile has no push outstanding.
func (l *large) changeUntil(ctx context.Context, series string, want int) error {
	return eventually(ctx, scenarioTimeout, func() error {
		wait, cancel := context.WithTimeout(ctx, changeAgain)
		defer cancel()
		return errors.Join(l.change(ctx, time.Now().String()), reaches(wait, series, want, l.at))
	})
}

func (l *large) fill(ctx context.Context, size int) error {
	for part := range slices.Chunk(numbered(size)[l.size:], largeBatch) {
		pub, err := l.open(ctx, l.cluster.Nodes...)
		if err != nil {
			return err
		}
		l.pubs, l.size = append(l.pubs, pub), l.size+len(part)
		if err := pub.Batch(ctx, group, largeService, part...); err != nil {
			return err
		}
	}
	return nil
}

func (l *large) push(ctx context.Context, k *kit) error {
	sub, err := k.open(ctx, l.at)
	if err = errors.Join(err, l.fill(ctx, sizeFor(k))); err != nil {
		return err
	}
	const gzipped = `rollcall_grpc_pushed_bytes_total{encoding="gzip"}`
	before, errMetric := metric(ctx, gzipped, l.at)
	feed, err := sub.Subscribe(ctx, group, largeService)
	if err = errors.Join(err, errMetric, l.change(ctx, k.kind)); err != nil {
		return err
	}
	_, err = feed.Await(ctx, 0, func(got agent.Line) bool {
		return len(got.Hosts) == l.size && marked(got.Hosts, "change", k.kind) == 1
	})
	if err == nil && k.kind != measuredKind { // the others offer gzip
		err = reaches(ctx, gzipped, before+1, l.at)
	}
	return errors.Join(err, sub.Close(ctx))
}

func (l *large) drop(ctx context.Context) error {
	err := l.changeUntil(ctx, `rollcall_grpc_connections_ended_total{reason="blocked"}`, 1)
	for _, c := range append(l.pubs, l.hung) {
		err = errors.Join(err, c.Close(ctx))
	}
	return err
}

// understood checks the nodes' side of all that the clients have sent so far.
func (w *world) understood(ctx context.Context) error {
	for _, series := range []string{`rollcall_grpc_calls_total{outcome="unknown_type"`, "rollcall_grpc_panics_total"} {
		n, err := metric(ctx, series, w.cluster.Nodes...)
		if err != nil {
			return err
		}
		if n > 0 {
			return fmt.Errorf("%s is %d", series, n)
		}
	}
	return nil
}

// secure has a client with TLS and one without see each other through the same port.
func secure(ctx context.Context, k *kit) error {
	at, service := k.cluster.Nodes[0], k.name("tls")
	plain, errPlain := k.open(ctx, at)
	encrypted, err := k.agent.OpenTLS(ctx, "tls", at.HTTP, k.certificates())
	if err = errors.Join(errPlain, err); err != nil {
		return err
	}
	var feeds []*agent.Feed
	for i, c := range []*agent.Client{plain, encrypted} {
		feed, errSubscribe := c.Subscribe(ctx, group, service)
		_, err := c.Register(ctx, group, service, instance(i+1))
		if err = errors.Join(errSubscribe, err); err != nil {
			return err
		}
		feeds = append(feeds, feed)
		conn, err := connectionOf(ctx, at, service, instance(i+1))
		if err != nil || conn.TLS != (c == encrypted) {
			return errors.Join(err, fmt.Errorf("client %d has the connection %+v", i+1, conn))
		}
	}
	for _, feed := range feeds {
		if _, err := feed.Await(ctx, 0, isList(numbered(2)...)); err != nil {
			return err
		}
	}
	return nil
}

package simulation

import (
	"context"
	"math/rand/v2"
	"net/netip"
	"slices"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/internal/system/clock"
	"github.com/rollcall-io/rollcall/internal/testkit/judge"
	"github.com/rollcall-io/rollcall/internal/testkit/judge/versions"
	"github.com/rollcall-io/rollcall/internal/testkit/sdkmodel"
)

// The configuration that changes, and one that never does.
const group, changing, constant = "DEFAULT_GROUP", "changing", "constant"

// publisher publishes ever higher versions, each until it is acknowledged.
type publisher struct {
	client       sdkmodel.Configuration
	turn         chan struct{} // its holder may use what follows
	next         int
	acknowledged []versions.Sighting
	// history lacks the clients.
	history versions.History
}

func startPublisher(ctx context.Context, o sdkmodel.Options) *publisher {
	p := &publisher{client: sdkmodel.StartConfiguration(o), turn: make(chan struct{}, 1), next: 1}
	p.insist(ctx, constant, 1)
	p.publish(ctx)
	return p
}

// run publishes until changes ends. The last publish may go on until ctx ends.
func (p *publisher) run(ctx, changes context.Context, r *rand.Rand) {
	for clock.Sleep(changes, between(r, 0, 8*time.Second)) {
		p.publish(ctx)
	}
}

func (p *publisher) publish(ctx context.Context) {
	p.pause()
	defer p.resume()
	p.insist(ctx, changing, p.next)
	p.acknowledged = append(p.acknowledged, versions.Sighting{At: time.Now(), Content: versions.Content(p.next)})
	p.history.Acknowledged, p.history.Last, p.next = p.history.Acknowledged+1, p.next, p.next+1
}

func (p *publisher) insist(ctx context.Context, dataID string, version int) {
	for p.client.Publish(group, dataID, versions.Content(version)) != nil && clock.Sleep(ctx, time.Second) {
	}
}

// withoutPublisher holds the publisher while a function runs, which may end the goroutine.
func (d *director) withoutPublisher(f func()) {
	d.await(d.publisher.pause)
	defer d.publisher.resume()
	f()
}

func (p *publisher) pause()  { p.turn <- struct{}{} }
func (p *publisher) resume() { <-p.turn }

// restored notes, during a pause, that a version is being put back.
func (p *publisher) restored(version int) {
	p.history.Restores, p.history.Last = append(p.history.Restores, versions.Restore{At: time.Now(), Version: version}), version
}

// listener follows the changing configuration, and reads the constant one now and then.
type listener struct {
	client sdkmodel.Configuration
	host   netip.Addr
	http   bool

	mu     sync.Mutex
	record versions.Client
}

func startListener(name string, o sdkmodel.Options) *listener {
	l := &listener{client: sdkmodel.StartConfiguration(o), host: o.Source, http: o.SDK.HTTP(), record: versions.Client{Name: name}}
	l.client.Listen(group, changing, func(content string) {
		l.mu.Lock()
		defer l.mu.Unlock()
		l.record.Callbacks, l.record.Snapshot = append(l.record.Callbacks, versions.Sighting{At: time.Now(), Content: content}), content
	})
	return l
}

func (l *listener) run(ctx context.Context, r *rand.Rand) {
	for clock.Sleep(ctx, between(r, 0, 10*time.Second)) {
		if content, err := l.client.Read(group, constant); err == nil {
			l.mu.Lock()
			l.record.Reads = append(l.record.Reads, versions.Sighting{At: time.Now(), Content: content})
			l.mu.Unlock()
		}
	}
}

// judgeListeners checks that a version reached the listeners in time if no fault was near.
func (w *world) judgeListeners(report *judge.Report) {
	const lag, recovery = 6 * time.Second, 25 * time.Second // Go and Python listen in rounds of 5 s
	for _, p := range w.publisher.acknowledged[1:] {        // the first precedes the listeners
		near := after(p.At, lag)
		for _, l := range w.listeners {
			if near.From = p.At.Add(-recovery); l.http { // a long poll can hang for twice as long
				near.From = p.At.Add(-2 * recovery)
			}
			if within(w.timeline.working(), after(p.At, lag)) && w.timeline.spared(l.host, near, w.everyNode()...) {
				heard := slices.ContainsFunc(l.record.Callbacks, func(s versions.Sighting) bool {
					return (s.Content == p.Content || s.At.After(p.At)) && s.At.Before(near.To)
				})
				report.Check(judge.Current, heard, "%s heard nothing of %q, which was published at %s", l.record.Name, p.Content, judge.Clock(p.At))
			}
		}
	}
	configs := w.publisher.history
	for _, l := range w.listeners {
		configs.Clients = append(configs.Clients, l.record)
	}
	report.Configs(configs, w.timeline.began.Truncate(time.Hour))
}

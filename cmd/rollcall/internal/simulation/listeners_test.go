package simulation

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/netip"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/client"
	"github.com/rollcall-io/rollcall/internal/system/clock"
	"github.com/rollcall-io/rollcall/internal/testkit/judge"
	"github.com/rollcall-io/rollcall/internal/testkit/sdkmodel"
)

// configClient is an SDK's client for configurations, or rollcall's own.
type configClient interface {
	Read(group, dataID string) (string, error)
	Listen(group, dataID string, changed func(content string))
	Close()
}

// sitting is a time in which a client listened at one node, by its own account.
type sitting struct {
	judge.Span
	node int
}

// listener is a client that listens to the configurations of a namespace, and reads them now and then.
type listener struct {
	name     string
	host     netip.Addr
	polls    bool // uses HTTP
	client   configClient
	configs  []*configuration
	toRead   chan *configuration
	sittings []sitting

	mu      sync.Mutex // guards the records' fields
	records map[*configuration]*judge.Listener
}

func (w *world) startListeners(ctx context.Context, r *rand.Rand, hosts []netip.Addr) {
	namespaces := w.setup.everyNamespace()
	first := r.IntN(len(namespaces))
	start := func(l *listener, delay time.Duration, connect func(namespace string) configClient) {
		namespace, own := namespaces[(first+len(w.listeners))%len(namespaces)], branch(r)
		l.toRead, l.records = make(chan *configuration, 1), map[*configuration]*judge.Listener{}
		for _, c := range w.publisher.all {
			if c.namespace == namespace {
				l.configs, l.records[c] = append(l.configs, c), &judge.Listener{Name: fmt.Sprintf("the listener of %s to %s", l.name, c.dataID)}
			}
		}
		w.listeners = append(w.listeners, l)
		w.running.Go(func() {
			clock.Sleep(ctx, delay)
			l.client = connect(namespace)
			l.run(ctx, own, w.setup.has(withLateListeners))
		})
	}
	startSDK := func(sdk sdkmodel.SDK, host netip.Addr, delay time.Duration) {
		o := sdkOptions(r, sdk, host, w.everyNode())
		start(&listener{name: fmt.Sprint(sdk.Name, " at ", host), host: host, polls: sdk.HTTP()}, delay, func(namespace string) configClient {
			o.Namespace = namespace
			return sdkmodel.StartConfiguration(o)
		})
	}
	for i, sdk := range sdks {
		startSDK(sdk, hosts[i], 0)
	}
	if w.setup.has(withLateListeners) {
		startSDK(pick(r, sdks...), pick(r, hosts...), between(r, 0, active))
	}
	if w.setup.has(withOwnListener) {
		protocol := pick(r, client.HTTP, client.GRPC)
		start(&listener{name: fmt.Sprint("rollcall's client over ", protocol), polls: protocol == client.HTTP}, 0, func(namespace string) configClient {
			return w.newOwnConfigs(ctx, protocol, namespace)
		})
	}
}

// run listens and reads until ctx ends. A restless client adds some listeners late, and removes others.
func (l *listener) run(ctx context.Context, r *rand.Rand, restless bool) {
	var running sync.WaitGroup
	defer running.Wait()
	unlisten := l.unlisten()
	for i, c := range l.configs {
		if !restless || unlisten == nil || i >= 4 {
			l.listen(c)
			continue
		}
		from, lasts := between(r, 0, active/4), between(r, active/4, 2*active) // also a late client begins before the run ends
		running.Go(func() {
			clock.Sleep(ctx, from)
			if l.listen(c); clock.Sleep(ctx, lasts) {
				l.note(c, func(record *judge.Listener) { record.To, record.Left = time.Now(), true })
				unlisten(configGroup, c.dataID)
			}
		})
	}
	if model, is := l.client.(sdkmodel.Configuration); is {
		running.Go(func() { l.watchSeat(ctx, model) })
	}
	for ctx.Err() == nil {
		select {
		case <-ctx.Done():
		case c := <-l.toRead:
			l.read(c)
		case <-time.After(between(r, 0, 15*time.Second)):
			l.read(pick(r, l.configs...))
		}
	}
}

// unlisten is nil for the SDKs that tell no node when a listener is removed.
func (l *listener) unlisten() func(group, dataID string) {
	switch c := l.client.(type) {
	case *ownConfigs:
		return c.Unlisten
	case *sdkmodel.Configs:
		if c.SDK.Name == sdkmodel.Java.Name {
			return c.Unlisten
		}
	}
	return nil
}

func (l *listener) note(c *configuration, f func(*judge.Listener)) {
	l.mu.Lock()
	defer l.mu.Unlock()
	f(l.records[c])
}

func (l *listener) listen(c *configuration) {
	l.note(c, func(record *judge.Listener) { record.From = time.Now() })
	l.client.Listen(configGroup, c.dataID, func(text string) {
		l.note(c, func(record *judge.Listener) {
			record.Heard = append(record.Heard, judge.Content{Span: after(time.Now(), 0), Text: text})
		})
	})
}

func (l *listener) read(c *configuration) {
	began := time.Now()
	if text, err := l.client.Read(configGroup, c.dataID); err == nil {
		l.note(c, func(record *judge.Listener) {
			record.Reads = append(record.Reads, judge.Content{Span: judge.Span{From: began, To: time.Now()}, Text: text})
		})
	}
}

// readBack has some listeners read a configuration whose change was just acknowledged.
func (w *world) readBack(r *rand.Rand, c *configuration) {
	for _, l := range w.listeners {
		if l.records[c] != nil && r.IntN(2) == 0 {
			select {
			case l.toRead <- c:
			default: // it is stuck in an earlier read
			}
		}
	}
}

func (l *listener) watchSeat(ctx context.Context, model sdkmodel.Configuration) {
	for sat := false; clock.Sleep(ctx, 250*time.Millisecond); {
		node, sits := model.Listening()
		if last := len(l.sittings) - 1; sits && sat && l.sittings[last].node == node {
			l.sittings[last].To = time.Now()
		} else if sits {
			l.sittings = append(l.sittings, sitting{after(time.Now(), 0), node})
		}
		sat = sits
	}
}

// ownConfigs is rollcall's Go client as a configClient. It runs on the operator's host.
type ownConfigs struct {
	ctx    context.Context
	client *client.Client
	stops  sync.Map // by dataId
}

func (w *world) newOwnConfigs(ctx context.Context, protocol client.Protocol, namespace string) *ownConfigs {
	o := client.Options{Protocol: protocol, Namespace: namespace, NoPush: true}
	o.Username, o.Password = appAccount()
	for _, node := range w.everyNode() {
		o.Servers = append(o.Servers, httpAddr(node))
	}
	c, err := client.New(o)
	if err != nil {
		panic(err) // only bad options fail
	}
	return &ownConfigs{ctx: ctx, client: c}
}

func (c *ownConfigs) Read(group, dataID string) (string, error) {
	config, err := c.client.GetConfig(c.ctx, client.ConfigName{Group: group, DataID: dataID})
	if errors.Is(err, client.ErrAbsent) {
		return "", nil
	}
	return config.Content, err
}

func (c *ownConfigs) Listen(group, dataID string, changed func(string)) {
	for pause := time.Duration(0); clock.Sleep(c.ctx, pause); pause = time.Second {
		if stop, err := c.client.WatchConfig(c.ctx, client.ConfigName{Group: group, DataID: dataID}, func(config client.Config) { changed(config.Content) }); err == nil {
			c.stops.Store(dataID, stop)
			return
		}
	}
}

func (c *ownConfigs) Unlisten(_, dataID string) {
	if stop, found := c.stops.Load(dataID); found {
		stop.(func())()
	}
}

func (c *ownConfigs) Close() { _ = c.client.Close(context.Background()) } // it has nothing to deregister

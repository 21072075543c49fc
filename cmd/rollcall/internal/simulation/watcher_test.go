package simulation

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/rollcall-io/rollcall/internal/system/clock"
	"github.com/rollcall-io/rollcall/internal/testkit/judge"
	"github.com/rollcall-io/rollcall/internal/testkit/sdkmodel"
)

// watchSDK stands for a program that follows docs/watch.md.
var watchSDK = sdkmodel.SDK{Name: "a watch"}

// watchSilence is longer than the pause between a stream's comments.
const watchSilence = 17 * time.Second

// watcher builds an application's lists from the events of a watch, and resumes it at any node. It provides nothing.
type watcher struct {
	sdkmodel.Discovery
	app    *app
	client *http.Client
	stop   func()
	node   atomic.Int32

	// index is from the cluster with that id.
	index, cluster string
	hosts          map[string][]listed // by service
	// paused is when it ended a stream itself, and zero once it has the next.
	paused time.Time
}

type watchEvent struct {
	Service                  string
	Reset, More              bool
	Added, Removed, Modified []listed
	Services                 []struct {
		Service string
		Hosts   []listed
	}
}

func startWatcher(a *app, r *rand.Rand) *watcher {
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	w := &watcher{app: a, client: httpFrom(a.host, 0), hosts: map[string][]listed{}}
	w.stop = inOrder(cancel, running.Wait, w.client.CloseIdleConnections)
	w.node.Store(nowhere)
	running.Go(func() {
		defer w.resume()
		for node := pick(r, a.nodes...); ctx.Err() == nil; node = a.nodes[(node+1-a.setup.first)%len(a.nodes)] {
			stay, leave := context.WithTimeout(ctx, between(r, 5*time.Second, time.Minute))
			w.follow(stay, node)
			if w.node.Store(nowhere); stay.Err() != nil { // it misses some events by its own will
				w.pause()
				clock.Sleep(a.changes, between(r, 0, pick(r, time.Second, 20*time.Second)))
			} else {
				clock.Sleep(ctx, 300*time.Millisecond)
			}
			leave()
		}
	})
	return w
}

func (w *watcher) Subscribe(string) error { return nil }
func (w *watcher) Close()                 { w.stop() }

func (w *watcher) Settled() (node int, _ time.Time, ok bool) {
	node = int(w.node.Load())
	return node - w.app.setup.first, time.Time{}, node != nowhere
}

func (w *watcher) pause() {
	if w.paused.IsZero() {
		w.paused = time.Now()
	}
}

// resume ends a pause. Until its next stream, no node can tell the watch from one that has exited.
func (w *watcher) resume() {
	if w.paused.IsZero() {
		return
	}
	for _, name := range w.app.consumes {
		w.app.subscribe(name, w.paused)
	}
	w.paused = time.Time{}
}

// follow reads one stream until it ends or falls silent.
func (w *watcher) follow(ctx context.Context, node int) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	silence := time.AfterFunc(4*time.Second, cancel)
	defer silence.Stop()
	selection := "services=*"
	if len(w.app.consumes) == 1 {
		selection = "service=" + w.app.consumes[0]
	}
	namespace := cmp.Or(w.app.borrowsIn, w.app.service("").namespaceID())
	req, _ := http.NewRequestWithContext(ctx, http.MethodGet, fmt.Sprintf("http://%s/api/v1/watch?namespace=%s&%s", httpAddr(node), namespace, selection), nil)
	if authorize(req); w.index != "" {
		req.Header.Set("Last-Event-ID", w.index)
	}
	req.Header.Set("X-Rollcall-Cluster", cmp.Or(w.cluster, "*"))
	response, err := w.client.Do(req)
	if err != nil {
		return
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return
	}
	if cluster := response.Header.Get("X-Rollcall-Cluster"); cluster != w.cluster {
		w.cluster = cluster
		w.index = ""
	}
	w.node.Store(int32(node))
	w.resume()
	var pending []watchEvent
	for lines, id := bufio.NewReader(response.Body), w.index; ; {
		silence.Reset(watchSilence)
		line, err := lines.ReadString('\n')
		if err != nil {
			return
		}
		switch field, value, _ := strings.Cut(strings.TrimSpace(line), ": "); {
		case field == "id":
			id = value
		case field == "data":
			var e watchEvent
			if err := json.Unmarshal([]byte(value), &e); err != nil {
				w.app.story.check(judge.Current, false, "an event of a watch is no JSON: %v", err)
			}
			pending = append(pending, e)
		case line == "\n" && (len(pending) == 0 || !pending[len(pending)-1].More):
			w.apply(pending, node)
			w.index, pending = id, nil
		}
	}
}

// apply takes events that belong together.
func (w *watcher) apply(events []watchEvent, node int) {
	reset := len(events) > 0 && events[0].Reset
	if reset {
		clear(w.hosts)
	}
	for _, e := range events {
		for _, s := range e.Services {
			w.hosts[s.Service] = append(w.hosts[s.Service], s.Hosts...)
		}
		for _, h := range slices.Concat(e.Removed, e.Modified, e.Added) {
			w.hosts[e.Service] = slices.DeleteFunc(w.hosts[e.Service], func(old listed) bool { return old.IP == h.IP && old.Port == h.Port })
		}
		w.hosts[e.Service] = append(append(w.hosts[e.Service], e.Modified...), e.Added...)
	}
	for _, name := range w.app.consumes {
		if reset || slices.ContainsFunc(events, func(e watchEvent) bool { return e.Service == name }) {
			w.app.hold(name, listOf(0, w.hosts[name]), origin{node, true})
		}
	}
}

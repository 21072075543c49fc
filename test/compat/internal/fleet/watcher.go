package main

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/judge"
	"github.com/rollcall-io/rollcall/test/compat/agent"
	"github.com/rollcall-io/rollcall/test/compat/internal/fleet/gate"
)

// watcher follows all services by server-sent events, and resumes at the next node when its stream ends.
type watcher struct {
	gate *gate.Gate
	log  *faultLog
	web  http.Client

	// The goroutine of follow owns these.
	index string
	lists map[string]map[string]judge.Values

	updates notebook
	mu      sync.Mutex
	streams []gate.Link
}

type watchHost struct {
	agent.Host
	Enabled bool
}

type watchEvent struct {
	Reset, More              bool
	Part                     int
	Service                  string
	Added, Modified, Removed []watchHost
	Services                 []struct {
		Service string
		Hosts   []watchHost
	}
}

func (w *watcher) follow(ctx context.Context, first int) error {
	w.lists = map[string]map[string]judge.Values{}
	servers := strings.Split(w.gate.Servers(), ",")
	for node := first; ; node = (node + 1) % len(servers) {
		if err := w.stream(ctx, node, servers[node]); err != nil {
			return err
		}
		if !sleep(ctx, attemptPause) {
			return nil
		}
	}
}

// stream reads one stream to its end. Only an event that it cannot decode is an error.
func (w *watcher) stream(ctx context.Context, node int, server string) error {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+server+"/api/v1/watch?services=*", nil)
	if err != nil {
		return err
	}
	if req.Close = true; w.index != "" {
		req.Header.Set("Last-Event-ID", w.index)
	}
	resp, err := w.web.Do(req)
	if err != nil {
		return nil
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		return nil
	}
	w.mu.Lock()
	w.streams = append(w.streams, gate.Link{Node: node, Subscribed: time.Now()})
	w.mu.Unlock()
	err = w.read(bufio.NewReader(resp.Body))
	w.mu.Lock()
	defer w.mu.Unlock()
	last := &w.streams[len(w.streams)-1]
	last.Ended, last.EndedBy = time.Now(), gate.Server
	return err
}

// read applies events that belong together at once, and only when the last has arrived.
func (w *watcher) read(lines *bufio.Reader) error {
	var batch []watchEvent
	index := w.index
	for {
		line, err := lines.ReadString('\n')
		if err != nil {
			return nil
		}
		switch field, value, _ := strings.Cut(strings.TrimSpace(line), ": "); {
		case field == "id":
			index = value
		case field == "data":
			var e watchEvent
			if err := json.Unmarshal([]byte(value), &e); err != nil {
				return fmt.Errorf("watch: %w: %s", err, value)
			}
			batch = append(batch, e)
		case line == "\n" && (len(batch) == 0 || !batch[len(batch)-1].More):
			w.apply(batch)
			batch, w.index = nil, index
		}
	}
}

func (w *watcher) apply(batch []watchEvent) {
	changed := map[string]bool{}
	for _, e := range batch {
		if e.Reset && e.Part == 0 {
			for service := range w.lists {
				w.lists[service], changed[service] = nil, true
			}
		}
		for _, s := range e.Services {
			w.change(s.Service, nil, s.Hosts)
			changed[s.Service] = true
		}
		if !e.Reset {
			w.change(e.Service, e.Removed, slices.Concat(e.Added, e.Modified))
			changed[e.Service] = true
		}
	}
	for service := range changed {
		w.updates.add(service, time.Now(), maps.Clone(w.lists[service]))
	}
}

func (w *watcher) change(service string, removed, present []watchHost) {
	if w.lists[service] == nil {
		w.lists[service] = map[string]judge.Values{}
	}
	for _, h := range slices.Concat(removed, present) {
		delete(w.lists[service], h.IP)
	}
	for _, h := range present {
		if h.Healthy && h.Enabled {
			w.lists[service][h.IP] = judge.Values{Weight: h.Weight, Metadata: h.Metadata}
		}
	}
}

func (w *watcher) view() judge.Consumer {
	w.mu.Lock()
	streams := slices.Clone(w.streams)
	w.mu.Unlock()
	updates := w.updates.snapshot()
	return judge.Consumer{Name: "watch", Served: w.log.outages().Served(streams), Lag: pushLag, Lists: heldUntil(time.Now(), updates)}
}

//go:build linux

package robustness

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"strconv"
	"strings"
	"sync"

	"github.com/rollcall-io/rollcall/internal/testkit/nodes"
	"github.com/rollcall-io/rollcall/test/internal/robustness/judge"
)

// watcher keeps a list of the judged services from watch events alone, as docs/watch.md says. It
// never starts anew: on another node it resumes at its index.
type watcher struct {
	name     string
	recorder *recorder
	index    uint64

	mu    sync.Mutex
	state judge.State
}

type event struct {
	Index    uint64
	Reset    bool
	Part     int
	Services []struct {
		Service string
		Hosts   []nodes.Host
	}
	Service                  string
	Added, Removed, Modified []nodes.Host
}

// follow reads one stream until it ends.
func (w *watcher) follow(ctx context.Context, n *nodes.Node) {
	route := "/watch?services=" + judged + "*"
	if w.index > 0 {
		route += fmt.Sprint("&index=", w.index)
	}
	stream, err := n.Stream(ctx, route)
	if err != nil {
		return
	}
	defer stream.Close()
	w.recorder.note("the %s follows %s from index %d", w.name, n.ID, w.index)
	var pending []event
	var id uint64
	for lines := bufio.NewReader(stream); ; {
		line, err := lines.ReadString('\n')
		if err != nil {
			return // what is pending was not told in full
		}
		switch field, text, _ := strings.Cut(strings.TrimSpace(line), ": "); {
		case field == "id":
			id, err = strconv.ParseUint(text, 10, 64)
		case field == "data":
			pending = append(pending, event{})
			err = json.Unmarshal([]byte(text), &pending[len(pending)-1])
		case field == "" && id > 0: // an id counts once its message is complete
			w.apply(pending, id)
			pending, id = nil, 0
		}
		if err != nil {
			w.recorder.problem("the %s cannot read %.200q from %s: %v", w.name, line, n.ID, err)
			return
		}
	}
}

func (w *watcher) apply(events []event, index uint64) {
	w.index = index
	w.recorder.update(func(r *judge.Record) { r.Indexes[w.name] = append(r.Indexes[w.name], index) })
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, e := range events {
		if e.Reset && e.Part == 0 {
			clear(w.state)
		}
		for _, s := range e.Services {
			put(w.state, s.Service, s.Hosts)
		}
		for _, h := range e.Removed {
			delete(w.state, key(e.Service, h.Port))
		}
		put(w.state, e.Service, e.Added)
		put(w.state, e.Service, e.Modified)
	}
}

func (w *watcher) list() judge.State {
	w.mu.Lock()
	defer w.mu.Unlock()
	return maps.Clone(w.state)
}

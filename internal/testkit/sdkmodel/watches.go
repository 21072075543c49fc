package sdkmodel

import (
	"crypto/md5"
	"fmt"
	"slices"
	"sync"
)

type configKey struct{ Group, DataID string }

// tenantKey is how a node names a changed configuration.
type tenantKey struct {
	configKey
	Tenant string
}

// watch is a configuration with listeners: the SDKs' CacheData.
type watch struct {
	configKey
	md5 string // "" without a content; only the goroutine that listens uses it

	// These are guarded by the mutex of watches.
	listeners []func(content string)
	synced    bool // counts as up to date, so that a listen leaves it out; in Java1, has been in a poll
	notified  bool // a change was announced since the last listen began
}

// watches are those of a client.
type watches struct {
	mu        sync.Mutex
	all       []*watch
	discarded []*watch // have lost their listeners, and the node is yet to be told
}

// find needs mu.
func (ws *watches) find(key configKey) *watch {
	if i := slices.IndexFunc(ws.all, func(w *watch) bool { return w.configKey == key }); i >= 0 {
		return ws.all[i]
	}
	return nil
}

// add needs mu.
func (ws *watches) add(key configKey, listener func(string)) *watch {
	ws.discarded = slices.DeleteFunc(ws.discarded, func(w *watch) bool { return w.configKey == key })
	w := ws.find(key)
	if w == nil {
		w = &watch{configKey: key}
		ws.all = append(ws.all, w)
	}
	w.listeners = append(w.listeners, listener)
	return w
}

// each calls f under mu, and returns the watches for which it was true.
func (ws *watches) each(f func(w *watch) bool) (chosen []*watch) {
	ws.mu.Lock()
	defer ws.mu.Unlock()
	for _, w := range ws.all {
		if f(w) {
			chosen = append(chosen, w)
		}
	}
	return chosen
}

// differs reports whether a content is another than the one that the listeners last got.
func (w *watch) differs(content string) bool { return md5Of(content) != w.md5 }

// deliver calls the listeners if the content differs. No SDK can tell whether it is newer.
func (ws *watches) deliver(w *watch, content string) {
	if !w.differs(content) {
		return
	}
	w.md5 = md5Of(content)
	ws.mu.Lock()
	listeners := w.listeners
	ws.mu.Unlock()
	for _, changed := range listeners {
		changed(content)
	}
}

func md5Of(content string) string {
	if content == "" {
		return ""
	}
	return fmt.Sprintf("%x", md5.Sum([]byte(content)))
}

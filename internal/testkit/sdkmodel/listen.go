package sdkmodel

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/internal/system/clock"
	"github.com/rollcall-io/rollcall/internal/testkit/sdkmodel/light"
)

// listenStyle says, above all, when a configuration counts as up to date. Until then each round listens to it.
type listenStyle int

const (
	// javaListening: when a listen found it unchanged and no change was announced meanwhile.
	javaListening listenStyle = iota
	// goListening: when any listen succeeded without naming it as changed, even one that did not include it.
	goListening
	// pythonListening: when a query for it succeeded, even if a change was announced meanwhile.
	pythonListening
)

const (
	// listenEvery is the pause between rounds if nothing calls for one.
	listenEvery = 5 * time.Second
	// javaListenPause follows a failed listen. Go and Python wait for the next round.
	javaListenPause = 50 * time.Millisecond
)

// Listen implements Configuration. Only Java begins a round for it. Go ignores a second listener of a configuration.
func (c *Configs) Listen(group, dataID string, changed func(content string)) {
	c.watches.mu.Lock()
	defer c.watches.mu.Unlock()
	key := configKey{group, dataID}
	if c.SDK.listening == goListening && c.watches.find(key) != nil {
		return
	}
	if w := c.watches.add(key, changed); c.SDK.listening == javaListening {
		w.synced = false
		c.wake()
	}
}

// Unlisten is Java's removeListener for all listeners of a configuration. The next round tells the node.
func (c *Configs) Unlisten(group, dataID string) {
	c.watches.mu.Lock()
	defer c.watches.mu.Unlock()
	if w := c.watches.find(configKey{group, dataID}); w != nil {
		c.watches.all = slices.DeleteFunc(c.watches.all, func(other *watch) bool { return other == w })
		w.listeners, c.watches.discarded = nil, append(c.watches.discarded, w)
		c.wake()
	}
}

// discard leaves a failure to the next round.
func (c *Configs) discard() {
	c.watches.mu.Lock()
	gone := slices.Clone(c.watches.discarded)
	c.watches.mu.Unlock()
	if len(gone) == 0 {
		return
	}
	if _, err := c.batchListen(gone, false); err == nil {
		c.watches.mu.Lock()
		defer c.watches.mu.Unlock()
		c.watches.discarded = slices.DeleteFunc(c.watches.discarded, func(w *watch) bool { return slices.Contains(gone, w) })
	}
}

// Listening implements Configuration.
func (c *Configs) Listening() (node int, ok bool) {
	if l, usable := c.current(); usable && l.Light == c.listened.Load() {
		return l.node, true
	}
	return 0, false
}

func (c *Configs) notified(_ int, kind string, body []byte) {
	var key tenantKey
	if kind != configChangeRequest || json.Unmarshal(body, &key) != nil || key.Tenant != c.Namespace {
		return
	}
	c.watches.mu.Lock()
	defer c.watches.mu.Unlock()
	if w := c.watches.find(key.configKey); w != nil {
		w.synced, w.notified = false, true
		c.wake()
	}
}

func (c *Configs) listenInRounds() {
	timer := time.NewTimer(listenEvery)
	defer timer.Stop()
	var conn *light.Light // of the last round
	for lastAll := time.Now(); ; timer.Reset(listenEvery) {
		select {
		case <-c.ctx.Done():
			return
		case <-c.renewed:
		case <-timer.C:
		}
		c.discard()
		l, _ := c.current()
		reconnected, all := l != nil && l.Light != conn, time.Since(lastAll) >= c.SDK.listenAllEvery
		if reconnected {
			conn = l.Light
		}
		due := c.watches.each(func(w *watch) bool {
			w.synced, w.notified = w.synced && !reconnected, false
			return all || !w.synced
		})
		if len(due) == 0 {
			continue
		}
		if all {
			lastAll = time.Now()
		}
		if pause, again := c.listen(conn, due); again && clock.Sleep(c.ctx, pause) {
			c.wake()
		}
	}
}

// listen makes a round, and reports whether and when it calls for another.
func (c *Configs) listen(conn *light.Light, due []*watch) (pause time.Duration, again bool) {
	changed, err := c.batchListen(due, true)
	if err != nil {
		c.listened.Store(nil)
		refusal, is := errors.AsType[*light.Refusal](err)
		return javaListenPause, c.SDK.listening == javaListening && (!is || refusal.Generic)
	}
	unchanged := func(w *watch) bool { return !slices.Contains(changed, tenantKey{w.configKey, c.Namespace}) }
	for _, w := range due {
		if !unchanged(w) {
			c.refresh(w)
		}
	}
	switch c.SDK.listening {
	case javaListening:
		for _, w := range c.watches.each(func(w *watch) bool {
			included := slices.Contains(due, w) && unchanged(w)
			w.synced = w.synced || included && !w.notified
			return included && w.notified
		}) {
			c.refresh(w)
		}
	case goListening:
		c.watches.each(func(w *watch) bool { w.synced = w.synced || unchanged(w); return false })
	}
	c.listened.Store(conn)
	return roundTrip, len(changed) > 0
}

// batchListen returns the configurations that have changed.
func (c *Configs) batchListen(due []*watch, listen bool) ([]tenantKey, error) {
	contexts := make([]string, len(due))
	for i, w := range due {
		contexts[i] = fmt.Sprintf(`{%s,"md5":"%s"}`, c.fields(w.configKey), w.md5)
	}
	body, err := c.send(configTimeout, "ConfigBatchListenRequest", fmt.Sprintf(`"listen":%t,"configListenContexts":[%s]`, listen, strings.Join(contexts, ",")))
	if err != nil {
		return nil, err
	}
	var response struct{ ChangedConfigs []tenantKey }
	err = json.Unmarshal(body, &response)
	return response.ChangedConfigs, err
}

// refresh queries a content for the listeners. The Observer hears of a failure.
func (c *Configs) refresh(w *watch) {
	c.watches.mu.Lock()
	syncedBefore := w.synced
	c.watches.mu.Unlock()
	content, err := c.query(configTimeout, w.configKey)
	if err != nil {
		return
	}
	c.watches.mu.Lock()
	if c.SDK.listening == pythonListening {
		w.synced = true
	} else if c.SDK.listening == goListening && w.differs(content) {
		w.synced = syncedBefore // Go stores the copy that it took before the query
	}
	c.watches.mu.Unlock()
	c.watches.deliver(w, content)
}

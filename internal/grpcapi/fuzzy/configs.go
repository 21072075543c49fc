package fuzzy

import (
	"context"
	"iter"
	"slices"
	"strings"
	"sync"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/config/configservice"
)

// stage says whether a watch may be told anything. A node that is behind would report keys as
// deleted that the client has seen on another, so a new watch waits for a confirmed state.
type stage uint8

const (
	confirmed stage = iota
	// unconfirmed becomes confirming when the service is about to ask for a read index.
	unconfirmed
	confirming
)

// Configs are the fuzzy watches of configurations on this node. A configuration exists while it has
// a formal content. All methods are safe for concurrent use.
type Configs struct {
	watches *Watches
	service *configservice.Service
}

// NewConfigs makes Configs that observe a service. Options.State is not used.
func NewConfigs(o Options, s *configservice.Service) *Configs {
	c := &Configs{watches: New(o), service: s}
	c.watches.dialect = configDialect{}
	s.Observe(c)
	return c
}

// ConfigWatch is a request to watch. Known and Initial are as for Watches.Watch, with keys of the
// form `dataId+group+namespace`.
type ConfigWatch struct {
	Pattern Pattern
	Known   []string
	Initial bool
	// Readable hides the keys for which it is false; they do not count against MaxMatches either. It is
	// called under a lock and must not block.
	Readable func(config.Key) bool
}

// Watch is Watches.Watch for configurations. While the service is unavailable the watch waits.
func (c *Configs) Watch(ctx context.Context, to Sender, r ConfigWatch) error {
	one := &watch{to: to, initial: r.Initial, stage: unconfirmed, keys: new(keySet), readable: r.Readable}
	var present []config.Key // only for the limit on matches
	if view, err := c.service.Gate(nil, nil).For(configservice.Principal{}).Local(ctx); err == nil {
		present = r.Pattern.among(view.Search(config.Query{Namespace: r.Pattern.Namespace}))
	}
	one.keys.fill(one.visible(r.Pattern, present), c.watches.opts.MaxMatches)
	err := c.watches.add(one, r.Pattern, r.Known)
	c.service.ConfigsChanged(nil) // starts a round
	return err
}

// Cancel ends one watch of a connection.
func (c *Configs) Cancel(to Sender, pattern string) { c.watches.Cancel(to, pattern) }

// Leave ends all watches of a connection.
func (c *Configs) Leave(to Sender) { c.watches.Leave(to) }

// Run sends what is due until ctx ends, and returns its error.
func (c *Configs) Run(ctx context.Context) error { return c.watches.Run(ctx) }

// Watching implements configservice.Observer.
func (c *Configs) Watching() bool {
	w := c.watches
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, pat := range w.patterns {
		for _, one := range pat.watches {
			if one.stage == unconfirmed {
				one.stage = confirming
			}
		}
	}
	return len(w.patterns) > 0
}

// KeysChanged implements configservice.Observer.
func (c *Configs) KeysChanged(view *config.View, keys []config.Key, all bool) {
	w := c.watches
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, pat := range w.patterns {
		changed := slices.DeleteFunc(slices.Clone(keys), func(k config.Key) bool { return !pat.matchesConfig(k) })
		present := sync.OnceValue(func() []config.Key { return pat.among(view.In(pat.Namespace)) })
		for _, one := range pat.watches {
			anew := all
			if one.stage == confirming {
				one.stage, anew = confirmed, true
			}
			if anew || !c.follow(one, view, changed) {
				one.keys.fill(one.visible(pat.Pattern, present()), w.opts.MaxMatches)
				one.keepHeld(view)
				w.soon(one)
			}
		}
	}
}

// follow applies the creations and deletions among some keys to a watch. It is false if the watch must be
// matched anew, because a deletion may have made room for a key that was left out. It needs the lock.
func (c *Configs) follow(one *watch, view *config.View, changed []config.Key) bool {
	for _, k := range changed {
		key, there := one.pattern.groupKey(k), view.Get(k).Content("") != nil
		switch {
		case !there && one.keys.over && one.readable(k):
			return false
		case !there && one.keys.matched[key]:
			delete(one.keys.matched, key)
		case there && !one.keys.matched[key] && one.readable(k):
			one.keys.put(key, c.watches.opts.MaxMatches)
		default:
			continue
		}
		c.watches.soon(one)
	}
	return true
}

// keepHeld counts the keys that the client knows as present, if the hold covers them.
func (w *watch) keepHeld(view *config.View) {
	if view.Hold != config.HoldReads {
		return
	}
	for key := range w.known {
		dataID, rest, _ := strings.Cut(key, "+")
		group, _, _ := strings.Cut(rest, "+")
		k := config.NewKey(w.pattern.Namespace, group, dataID)
		if w.readable(k) && view.Get(k) == nil { // or silence would show which hidden keys exist
			w.keys.matched[key] = true
		}
	}
}

// visible yields those of some keys that the client may read, as p spells them.
func (w *watch) visible(p Pattern, keys []config.Key) iter.Seq[string] {
	return func(yield func(string) bool) {
		for _, k := range keys {
			if w.readable(k) && !yield(p.groupKey(k)) {
				return
			}
		}
	}
}

// among is the keys of the configurations that match.
func (p Pattern) among(all iter.Seq[*config.Config]) (keys []config.Key) {
	for c := range all {
		if p.matchesConfig(c.Key) {
			keys = append(keys, c.Key)
		}
	}
	return keys
}

func (p Pattern) matchesConfig(k config.Key) bool {
	return k.Namespace == p.Namespace && matches(p.group, k.Group) && matches(p.name, k.DataID)
}

// groupKey spells the namespace as the pattern does.
func (p Pattern) groupKey(k config.Key) string {
	if strings.HasPrefix(p.Text, ">>") {
		return k.DataID + "+" + k.Group
	}
	return k.DataID + "+" + k.Group + "+" + k.Namespace
}

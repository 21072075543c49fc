package fuzzy

import (
	"context"
	"iter"
	"strings"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/configservice"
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
	// Readable hides the keys for which it is false. It is called under a lock and must not block.
	Readable func(config.Key) bool
}

// Watch is Watches.Watch for configurations. While the service is unavailable the watch waits.
func (c *Configs) Watch(ctx context.Context, to Sender, r ConfigWatch) error {
	var present iter.Seq[*config.Config] // only for the limit on matches
	if view, err := c.service.Gate(nil, nil).For(configservice.Principal{}).Local(ctx); err == nil {
		present = view.Search(config.Query{Namespace: r.Pattern.Namespace})
	}
	namespace, readable := r.Pattern.Namespace, r.Readable // r.Known may be part of a large request
	one := &watch{to: to, initial: r.Initial, stage: unconfirmed, visible: func(groupKey string) bool {
		dataID, rest, _ := strings.Cut(groupKey, "+")
		group, _, _ := strings.Cut(rest, "+")
		return readable(config.Key{Namespace: namespace, Group: group, DataID: dataID})
	}}
	err := c.watches.add(one, r.Pattern, r.Known, configsOf(present, r.Pattern))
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
		pat.advance(unconfirmed, confirming)
	}
	return len(w.patterns) > 0
}

// KeysChanged implements configservice.Observer.
func (c *Configs) KeysChanged(view *config.View, keys []config.Key, all bool) {
	w := c.watches
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, pat := range w.patterns {
		if pat.advance(confirming, confirmed) || all || pat.outdated(view, keys) {
			pat.fill(configsOf(view.In(pat.Namespace), pat.Pattern), w.opts.MaxMatches)
			w.due(pat)
		}
	}
}

// advance moves the watches of one stage to another, and reports whether there were any.
func (p *pattern) advance(from, to stage) (moved bool) {
	for _, one := range p.watches {
		if one.stage == from {
			one.stage, moved = to, true
		}
	}
	return moved
}

// outdated reports whether one of some keys was created or deleted since the pattern was matched.
func (p *pattern) outdated(view *config.View, keys []config.Key) bool {
	for _, k := range keys {
		if p.matchesConfig(k) && p.matched[p.groupKey(k)] != (view.Get(k).Content("") != nil) {
			return true
		}
	}
	return false
}

// configsOf yields the keys that match. all may be nil.
func configsOf(all iter.Seq[*config.Config], p Pattern) iter.Seq[string] {
	return func(yield func(string) bool) {
		if all == nil {
			return
		}
		for c := range all {
			if p.matchesConfig(c.Key) && !yield(p.groupKey(c.Key)) {
				return
			}
		}
	}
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

package fuzzy

import (
	"context"
	"iter"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/internal/grpcapi/message"
	"github.com/rollcall-io/rollcall/internal/grpcapi/payload"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/notify"
)

const (
	// maxFlight bounds the messages of one watch that are not acknowledged.
	maxFlight = 32
	// maxKey is the length of the longest `namespace@@group@@name`.
	maxKey = registry.MaxNamespace + registry.MaxGroup + registry.MaxName + 4
)

// State is the applied state of this node.
type State interface {
	Service(registry.ServiceKey) *registry.Service
	Services(namespace string) []*registry.Service
}

// Options configure Watches. State is required; for the rest see DefaultOptions.
type Options struct {
	State State
	// FirstDelay is how long after a watch its first list is sent, FinishDelay how long
	// after that was acknowledged its end is told, ChangeDelay for how long changes are
	// gathered; RetryDelay is the pause after a message that was not acknowledged, doubled
	// each time up to a minute.
	FirstDelay, FinishDelay, ChangeDelay, RetryDelay time.Duration
	// MaxPatterns bounds the different patterns of this node, MaxMatches the services that
	// one of them matches.
	MaxPatterns, MaxMatches int
}

// DefaultOptions are Nacos' limits and times.
func DefaultOptions() Options {
	return Options{
		FirstDelay: time.Second, FinishDelay: 500 * time.Millisecond, ChangeDelay: 100 * time.Millisecond, RetryDelay: time.Second,
		MaxPatterns: 20, MaxMatches: 500,
	}
}

// LimitError says that a limit of this node does not allow a watch as it was asked for. Code
// is the error code of the protocol.
type LimitError struct {
	Code int
	Text string
}

// Error is the text.
func (e *LimitError) Error() string { return e.Text }

// pattern is a pattern that somebody watches, and the services that match it.
type pattern struct {
	Pattern
	keySet
	watches map[Sender]*watch
}

// keySet is the keys that match a pattern, up to a limit.
type keySet struct {
	matched map[string]bool
	over    bool // more match than are kept
}

// Watches are all fuzzy watches of this node. All methods are safe for concurrent use and
// none but Run waits.
type Watches struct {
	opts    Options
	dialect dialect
	wakeCh  chan struct{} // holds one

	// mu guards all below. No other lock is taken under it but the state's.
	mu       sync.Mutex
	patterns map[string]*pattern
	bySender map[Sender]map[string]*watch
}

// New makes Watches without a watch.
func New(o Options) *Watches {
	return &Watches{
		opts: o, dialect: serviceDialect{}, wakeCh: make(chan struct{}, 1),
		patterns: make(map[string]*pattern), bySender: make(map[Sender]map[string]*watch),
	}
}

// Watch has a connection told of the services that match; known are those that it has
// heard of already, in the form `namespace@@group@@name`. initial says that it has just begun
// to watch. Asked again, it begins anew with what the client knows now.
//
// The error is a *LimitError, or says that there is no memory for the watch. With ErrorMatches the
// watch stands all the same, over the services that fit.
func (w *Watches) Watch(to Sender, p Pattern, known []string, initial bool) error {
	return w.add(&watch{to: to, initial: initial}, p, known)
}

// add completes and registers a watch. One without keys of its own gets the services of its pattern.
func (w *Watches) add(one *watch, p Pattern, known []string) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	pat := w.patterns[p.Text]
	if pat == nil {
		if len(w.patterns) >= w.opts.MaxPatterns {
			return &LimitError{message.ErrorPatterns, "too many patterns are watched, the limit is " + strconv.Itoa(w.opts.MaxPatterns)}
		}
		pat = &pattern{Pattern: p, watches: make(map[Sender]*watch)}
	}
	if one.keys == nil {
		if one.keys = &pat.keySet; pat.matched == nil {
			w.match(pat)
		}
	}
	to := one.to
	one.pattern, one.first, one.known = pat, true, make(map[string]bool)
	for _, key := range known[:min(len(known), w.opts.MaxMatches)] {
		if len(key) <= maxKey {
			one.known[strings.Clone(key)] = true
		}
	}
	if before := pat.watches[to]; before != nil {
		one.reserved = before.reserved
	}
	if err := one.reserve(); err != nil {
		return err
	}
	w.patterns[p.Text] = pat
	one.at = time.Now().Add(w.opts.FirstDelay)
	pat.watches[to] = one
	if w.bySender[to] == nil {
		w.bySender[to] = make(map[string]*watch)
	}
	w.bySender[to][p.Text] = one
	w.kick()
	if one.keys.over {
		return &LimitError{message.ErrorMatches, "the pattern matches too many " + w.dialect.noun() + ", the limit is " + strconv.Itoa(w.opts.MaxMatches)}
	}
	return nil
}

// match finds the services of a pattern. It needs mu.
func (w *Watches) match(pat *pattern) { pat.fill(w.servicesOf(pat.Pattern), w.opts.MaxMatches) }

func (w *Watches) servicesOf(p Pattern) iter.Seq[string] {
	return func(yield func(string) bool) {
		for _, s := range w.opts.State.Services(p.Namespace) {
			if s.Served().Len() > 0 && p.Matches(s.Key) && !yield(keyOf(s.Key)) {
				return
			}
		}
	}
}

// fill replaces the keys.
func (s *keySet) fill(keys iter.Seq[string], limit int) {
	s.matched, s.over = make(map[string]bool), false
	for key := range keys {
		if s.put(key, limit); s.over {
			return
		}
	}
}

// put adds a key that is not in the set, if it fits.
func (s *keySet) put(key string, limit int) {
	if s.over = len(s.matched) >= limit; !s.over {
		s.matched[key] = true
	}
}

// Cancel ends one watch of a connection.
func (w *Watches) Cancel(to Sender, text string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.cancel(to, text)
}

// Leave ends all watches of a connection.
func (w *Watches) Leave(to Sender) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for text := range w.bySender[to] {
		w.cancel(to, text)
	}
}

// cancel needs mu.
func (w *Watches) cancel(to Sender, text string) {
	one := w.bySender[to][text]
	if one == nil {
		return
	}
	one.shrink(0)
	delete(w.bySender[to], text)
	if len(w.bySender[to]) == 0 {
		delete(w.bySender, to)
	}
	if one.pattern.watches[to] == one {
		delete(one.pattern.watches, to)
	}
	if len(one.pattern.watches) == 0 {
		delete(w.patterns, text)
	}
}

// ServiceChanged takes a task of the change feed.
func (w *Watches) ServiceChanged(task notify.ChangeTask) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if len(w.patterns) == 0 {
		return
	}
	if task.Kind == notify.TaskResync {
		for _, pat := range w.patterns {
			w.match(pat)
			w.due(pat)
		}
		return
	}
	s := w.opts.State.Service(task.Key).Served()
	there := s != nil && s.Len() > 0
	key := keyOf(task.Key)
	for _, pat := range w.patterns {
		if pat.matched[key] == there || !pat.Matches(task.Key) {
			continue
		}
		if pat.over || there && len(pat.matched) >= w.opts.MaxMatches {
			w.match(pat)
		} else if there {
			pat.matched[key] = true
		} else {
			delete(pat.matched, key)
		}
		w.due(pat)
	}
}

// due has the watches of a pattern looked at soon. It needs mu.
func (w *Watches) due(pat *pattern) {
	for _, one := range pat.watches {
		w.soon(one)
	}
}

// soon is due for one watch.
func (w *Watches) soon(one *watch) {
	if one.at.IsZero() {
		one.at = time.Now().Add(w.opts.ChangeDelay)
	}
	w.kick()
}

func (w *Watches) kick() {
	select {
	case w.wakeCh <- struct{}{}:
	default:
	}
}

// Run sends what is due until ctx ends, and returns its error.
func (w *Watches) Run(ctx context.Context) error {
	timer := time.NewTimer(time.Hour)
	defer timer.Stop()
	for {
		timer.Reset(w.send(time.Now()))
		select {
		case <-timer.C:
		case <-w.wakeCh:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// send does what is due now and tells how long until the next is.
func (w *Watches) send(now time.Time) (wait time.Duration) {
	wait = time.Hour
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, pat := range w.patterns {
		for _, one := range pat.watches {
			if !one.at.IsZero() && !one.at.After(now) {
				one.at = time.Time{}
				w.tell(one, now)
			}
			if !one.at.IsZero() {
				wait = min(wait, one.at.Sub(now))
			}
		}
	}
	return max(wait, 0)
}

// tell sends a watch what it does not know. It needs mu; a connection's lock is taken under
// it, and never the other way round.
func (w *Watches) tell(one *watch, now time.Time) {
	if one.sending > 0 || one.stage != confirmed {
		return // the acknowledgement or the confirmation comes back to it
	}
	missing := one.missing()
	items := one.afford(missing)
	if len(missing) == 0 {
		if one.first && one.initial {
			w.finish(one, now)
		}
		one.first = one.first && one.initial
		return
	}
	if len(items) < len(missing) {
		one.at = now.Add(w.opts.RetryDelay)
	}
	out := one.messages(w.dialect, items)
	for _, m := range out[:min(len(out), maxFlight)] {
		if !one.to.Send(m.build, func(acked bool) { w.heard(one, m.items, acked) }) {
			one.at = now.Add(w.opts.RetryDelay)
			return
		}
		one.sending++
	}
}

// finish tells the end of the first list. It needs mu.
func (w *Watches) finish(one *watch, now time.Time) {
	text := one.pattern.Text
	build := func(id string) *payload.Payload { return w.dialect.sync(id, message.SyncFinish, text, nil, 1, 1) }
	sent := one.to.Send(build, func(acked bool) {
		w.mu.Lock()
		one.first = one.first && !acked
		w.mu.Unlock()
		w.heard(one, nil, acked)
	})
	if !sent {
		one.at = now.Add(w.opts.RetryDelay)
		return
	}
	one.sending++
}

// heard takes the outcome of a message.
func (w *Watches) heard(one *watch, items []item, acked bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	one.sending--
	if acked {
		one.misses = 0
		for _, it := range items {
			if it.there {
				one.known[it.key] = true
			} else {
				delete(one.known, it.key)
			}
		}
	} else {
		one.misses++
	}
	if one.sending > 0 || one.pattern.watches[one.to] != one {
		return
	}
	delay := w.opts.ChangeDelay
	switch {
	case one.misses > 0:
		delay = min(w.opts.RetryDelay<<min(one.misses-1, 6), time.Minute)
	case !one.first && len(one.missing()) == 0:
		one.shrink(one.needs())
		return
	case one.first && len(one.missing()) == 0:
		delay = w.opts.FinishDelay
	}
	one.at = time.Now().Add(delay)
	w.kick()
}

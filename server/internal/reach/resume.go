package reach

import (
	"maps"
	"reflect"
	"slices"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/internal/observe/waits"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// A client cuts a long wait into short requests. Each ends with a look, so the next one can begin with a glance.
// It takes over the goals and which service to follow, but no result.
const (
	// resumeWithin is how long a node expects the next request. It adds to lookEvery.
	resumeWithin = time.Second
	// maxSuspended bounds the waits that a node expects. Others begin anew.
	maxSuspended = 64
)

// suspended are the waits whose last request has just timed out.
type suspended struct {
	mu  sync.Mutex
	all []*parts
}

// keep takes over the parts of a request that has ended with a look.
func (s *suspended) keep(p *parts) {
	for _, w := range p.waits {
		lead := w.last.Consumers[:min(len(w.last.Consumers), 1)]
		w.last = waits.Result{Consumers: slices.Clone(lead)} // this has not Reached, so every part looks again
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.all) == maxSuspended {
		return
	}
	s.all = append(s.all, p)
	time.AfterFunc(resumeWithin, func() {
		s.take(func(other *parts) bool { return other == p })
	})
}

// take removes the first that matches. It is nil if there is none.
func (s *suspended) take(matches func(*parts) bool) *parts {
	s.mu.Lock()
	defer s.mu.Unlock()
	i := slices.IndexFunc(s.all, matches)
	if i < 0 {
		return nil
	}
	p := s.all[i]
	s.all = slices.Delete(s.all, i, i+1)
	return p
}

// resume lets new parts go on from a suspended wait with the same terms, if there is one.
func (s *suspended) resume(p *parts) {
	earlier := s.take(func(other *parts) bool { return reflect.DeepEqual(&other.terms, &p.terms) })
	if earlier == nil {
		return
	}
	for i, w := range p.waits {
		w.resume(earlier.waits[i])
	}
	p.looked = time.Now()
}

// termsOf is what the requests of one wait have in common.
func termsOf(request waits.Request) waits.Request {
	request.Spent = 0
	request.MayRead = nil
	return request
}

func (w *wait) resume(earlier *wait) {
	w.since = earlier.since
	w.last = earlier.last
	w.lastBars = earlier.lastBars
	w.judge.Goals = earlier.judge.Goals
	// A borrower's own instances can change while its list stays the same.
	maps.DeleteFunc(w.judge.Goals, func(key registry.ServiceKey, _ *waits.Goal) bool {
		s := w.opts.State.Service(key)
		return s.Served() != s
	})
	w.bars()
}

package configservice

import (
	"context"
	"strings"
	"sync"

	"github.com/rollcall-io/rollcall/internal/config"
)

// md5OfNothing is what a client may report for an empty content.
const md5OfNothing = "d41d8cd98f00b204e9800998ecf8427e"

// hasCopy reports whether the client holds a content.
func (w Watch) hasCopy() bool { return w.MD5 != "" && w.MD5 != md5OfNothing }

// orphan reports whether the client holds a content of a key that the cluster knows nothing about.
func (w Watch) orphan(v *config.View) bool { return w.hasCopy() && v.Get(w.Key()) == nil }

// callsForHold reports an orphan in a cluster that has never held a configuration. It got its content elsewhere,
// and may have the last copy.
func (w Watch) callsForHold(v *config.View) bool { return mayBeginHold(v) && w.orphan(v) }

// sign is a watch, accepted or refused, that calls for the hold unless this node is behind.
type sign struct {
	Watch
	// tried is closed by endTry, after the first attempt to set the hold.
	tried  chan struct{}
	endTry func()
}

// noteSign has a watch with a valid name weighed, unless another is pending. It needs the service's lock.
func (s *Service) noteSign(w Watch) {
	if s.sign != nil || s.disabled || !w.hasCopy() {
		return
	}
	if view := s.replica.Configs(); view != nil && !w.callsForHold(view) {
		return
	}
	name := Name{strings.Clone(w.Tenant), strings.Clone(w.Group), strings.Clone(w.DataID)}
	md5 := strings.Clone(w.MD5[:min(len(w.MD5), maxMD5)])
	tried := make(chan struct{})
	s.sign = &sign{Watch{name, md5}, tried, sync.OnceFunc(func() { close(tried) })}
	s.holdChanged()
}

func (s *Service) pendingSign() *sign {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.sign
}

// confirmSign weighs a sign once this node has caught up.
func (s *Service) confirmSign(ctx context.Context, pending *sign) error {
	if !pending.callsForHold(s.replica.Configs()) {
		return nil
	}
	view, err := s.confirmed(ctx)
	if err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.weigh(pending.Watch, view)
	return nil
}

// weigh makes this node act as under the hold at once, if a watch calls for that in a confirmed state. It needs the service's lock.
func (s *Service) weigh(w Watch, v *config.View) {
	if !s.wantsHold && w.callsForHold(v) {
		s.log.Warn("a listener has a configuration that this cluster has never had", "key", w.Key().String())
		s.wantsHold = true
		s.holdChanged()
	}
}

// settle ends an attempt to set the hold. After a failure the sign stays.
func (s *Service) settle(pending *sign, failure error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if failure == nil {
		s.sign = nil
	}
	pending.endTry()
}

// awaitHold delays the response to a listen until the hold that it calls for is committed, so that
// a read at any node finds it afterwards. It waits for one attempt at most.
func (s *Service) awaitHold(ctx context.Context) {
	pending := s.pendingSign()
	if pending == nil || s.replica.Configs() == nil {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, confirmTimeout)
	defer cancel()
	select {
	case <-pending.tried:
	case <-ctx.Done():
	}
}

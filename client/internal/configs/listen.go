package configs

import (
	"context"
	"time"

	"github.com/rollcall-io/rollcall/client/internal/backoff"
	"github.com/rollcall-io/rollcall/client/internal/nacosapi"
	"github.com/rollcall-io/rollcall/client/internal/naming"
)

const (
	// firstPause and longestPause follow a round that ended early without news.
	firstPause, longestPause = 50 * time.Millisecond, 2 * time.Second
	// confirmInterval is between two reads of an entry that is unconfirmed or denied.
	confirmInterval = 5 * time.Second
)

// listen keeps all entries up to date until the Set's context ends. Checksums have no order, so an
// entry takes another content only from AwaitConfigs. A change between a read and the next listen is
// not lost, since every listen carries the checksums.
func (s *Set) listen() {
	pause, failing := firstPause, false
	for s.ctx.Err() == nil {
		wait, cancel := context.WithCancel(s.ctx)
		s.mu.Lock()
		s.interrupt = cancel
		s.mu.Unlock()
		began := time.Now()
		news, err := s.round(wait, cancel)
		interrupted := wait.Err() != nil
		cancel()
		if !interrupted {
			if err != nil && !failing {
				s.opts.Logger.Warn("listening to configurations failed and is repeated", "error", err)
			}
			failing = err != nil
		}
		if news || interrupted || time.Since(began) > 2*longestPause {
			pause = firstPause
		}
		if !news {
			backoff.Pause(s.ctx, pause)
			pause = min(2*pause, longestPause)
		}
	}
}

// round waits for changes once, and reports whether there were any.
func (s *Set) round(wait context.Context, endWait func()) (news bool, err error) {
	s.confirm()
	entries, held, doubts := s.plan()
	if doubts {
		defer time.AfterFunc(confirmInterval, endWait).Stop()
	}
	changed, err := s.opts.Servers.AwaitConfigs(s.ctx, wait, held)
	for _, config := range changed {
		if e := entries[config.Name]; e != nil {
			news = news || config.MD5 != held[e.name]
			s.accept(e, config)
		}
	}
	if nacosapi.Denied(err) { // reading each finds out which
		s.mu.Lock()
		for _, e := range entries {
			e.unconfirmed = true
		}
		s.mu.Unlock()
	}
	if len(held) == 0 {
		<-wait.Done()
	}
	return news, err
}

// plan returns the entries to listen to with their checksums, and whether any needs confirm.
func (s *Set) plan() (entries map[naming.ConfigName]*entry, held map[naming.ConfigName]string, doubts bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	entries, held = map[naming.ConfigName]*entry{}, map[naming.ConfigName]string{}
	for name, e := range s.entries {
		if doubts = doubts || e.unconfirmed || e.denied; !e.denied {
			entries[name], held[name] = e, e.current.MD5
		}
	}
	return entries, held, doubts
}

// confirm reads the entries that are unconfirmed or denied, while servers respond. It accepts only the
// content that an entry has already: another may come from a node that is behind.
func (s *Set) confirm() {
	doubtful := map[*entry]string{}
	s.mu.Lock()
	for _, e := range s.entries {
		if e.unconfirmed || e.denied {
			doubtful[e] = e.current.MD5
		}
	}
	s.mu.Unlock()
	for e, md5 := range doubtful {
		config, err := s.opts.Servers.ReadConfig(s.ctx, e.name, true)
		denied := nacosapi.Denied(err)
		if err != nil && !denied {
			return
		}
		s.mu.Lock()
		known := e.denied
		e.denied = denied
		s.mu.Unlock()
		if denied && !known {
			s.opts.Logger.Warn("a watched configuration keeps its content until it may be read again", "config", e.name.String(), "error", err)
		} else if !denied && config.MD5 == md5 {
			s.accept(e, config)
		}
	}
}

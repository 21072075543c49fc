package main

import (
	"context"
	"errors"
	"os"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/judge"
	"github.com/rollcall-io/rollcall/test/compat/agent"
	"github.com/rollcall-io/rollcall/test/compat/internal/fleet/evidence"
	"github.com/rollcall-io/rollcall/test/compat/internal/fleet/gate"
)

// sampleEvery is how often caches are read and DNS is queried.
const sampleEvery = 2 * time.Second

// always is the whole run.
var always = []judge.Span{{To: judge.Never}}

// subscriber is an SDK client that subscribes to all services. Its callbacks show every change, and its
// cache shows changes that caused no callback.
type subscriber struct {
	*client
	log      *faultLog
	sdkLog   string // the file
	services []string
	feeds    map[string]*agent.Feed
	cache    notebook
}

func (s *subscriber) subscribe(ctx context.Context) (err error) {
	s.feeds = map[string]*agent.Feed{}
	for _, service := range s.services {
		// A new gRPC client refuses calls until it has connected.
		for s.feeds[service], err = s.Subscribe(ctx, group, service); err != nil; _, err = s.Subscribe(ctx, group, service) {
			if !sleep(ctx, attemptPause) {
				return err
			}
		}
	}
	return nil
}

func (s *subscriber) follow(ctx context.Context) error {
	for sleep(ctx, sampleEvery) {
		if err := s.sample(ctx); err != nil {
			return err
		}
	}
	return nil
}

func (s *subscriber) sample(ctx context.Context) error {
	for _, service := range s.services {
		start := time.Now()
		hosts, err := s.Cached(ctx, group, service)
		if err != nil {
			return errors.Join(err, ctx.Err())
		}
		s.cache.add(service, start, usable(hosts))
	}
	return nil
}

func (s *subscriber) views() []judge.Consumer {
	updates := map[string][]judge.Sighting{}
	for service, feed := range s.feeds {
		for _, l := range feed.Since(0) {
			at := time.UnixMicro(l.Began)
			updates[service] = append(updates[service], judge.Sighting{Span: judge.Span{From: at, To: at}, Hosts: usable(l.Hosts)})
		}
	}
	served, rewinds, paused := s.served(), s.rewinds(), s.log.spans(clientPaused, s.sdk.name)
	timedOut := s.log.outages().TimedOut(s.gate.Links(), s.sdk.redoLimit)
	return []judge.Consumer{
		{Name: s.sdk.name + " callbacks", Served: served, Unsubscribed: timedOut, Rewinds: rewinds, Paused: paused, Lag: s.sdk.lag, Lists: heldUntil(time.Now(), updates)},
		{Name: s.sdk.name + " cache", Served: served, Unsubscribed: timedOut, Rewinds: rewinds, Paused: paused, Lag: s.sdk.lag, Lists: s.cache.snapshot()},
	}
}

// rewinds is empty for gRPC clients: they hear from one node at a time, which must never send an older list.
func (s *subscriber) rewinds() []time.Time {
	if !s.sdk.heartbeats {
		return nil
	}
	log, _ := os.ReadFile(s.sdkLog) // without it nothing is excused
	return evidence.Rewinds(string(log))
}

func (s *subscriber) served() []judge.Span {
	paused := s.log.spans(clientPaused, s.sdk.name)
	if !s.sdk.heartbeats {
		return judge.Without(s.log.outages().Served(s.gate.Links()), paused...)
	}
	// Java 1.4 sends each poll to a random node, and a stuck one holds up its polling thread.
	return judge.Without(always, slices.Concat(paused, s.log.spans(nodeStuck, ""), s.log.spans(clientsCut, ""), s.log.outages().Of(gate.Any))...)
}

// usable keeps the instances that an application would call.
func usable(hosts []agent.Host) map[string]judge.Values {
	list := map[string]judge.Values{}
	for _, h := range hosts {
		if h.Healthy {
			list[h.IP] = judge.Values{Weight: h.Weight, Metadata: h.Metadata}
		}
	}
	return list
}

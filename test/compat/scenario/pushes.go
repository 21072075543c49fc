package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/test/compat/agent"
)

// eventually asks until do has no error.
func eventually(ctx context.Context, within time.Duration, do func() error) error {
	ctx, cancel := context.WithTimeout(ctx, within)
	defer cancel()
	for start := time.Now(); ; {
		err := do()
		if err == nil {
			return nil
		}
		select {
		case <-time.After(backoff(start)):
		case <-ctx.Done():
			return fmt.Errorf("after %s: %w", within, err)
		}
	}
}

// backoff is the pause before the next look: the longer a wait lasts, the less it loads the nodes.
func backoff(start time.Time) time.Duration { return min(pollStep+time.Since(start)/5, slowStep) }

// step is a change and the list that must be called back after it.
type step struct {
	what string
	do   func() error
	want []agent.Host
}

// follow makes the changes one by one, each when the callback for the one before it came.
func follow(ctx context.Context, feed *agent.Feed, steps []step) error {
	for _, s := range steps {
		before := feed.Len()
		if err := s.do(); err != nil {
			return fmt.Errorf("%s: %w", s.what, err)
		}
		wait, cancel := context.WithTimeout(ctx, seenWithin)
		_, err := feed.Await(wait, before, isList(s.want...))
		cancel()
		if err != nil {
			return fmt.Errorf("%s, want %s: %w", s.what, addresses(s.want), err)
		}
	}
	return nil
}

func pushed(ctx context.Context, k *kit) error {
	a, b, at, other, err := k.pair(ctx)
	if err != nil {
		return err
	}
	service, one, two := k.name("pushed"), instance(1), instance(2)
	feed, err := b.Subscribe(ctx, group, service)
	if err != nil {
		return err
	}
	third := k.next(other)
	return follow(ctx, feed, []step{
		{"registered by gRPC", func() error { _, err := a.Register(ctx, group, service, one); return err }, []agent.Host{one}},
		{"registered by HTTP", func() error { return register(ctx, third, service, two) }, []agent.Host{one, two}},
		{"changed by gRPC", func() error { _, err := a.Register(ctx, group, service, with(one, "v", "2")); return err }, []agent.Host{one, two}},
		{"deregistered by HTTP", func() error { return deregister(ctx, at, service, two) }, []agent.Host{one}},
		{"deregistered by gRPC", func() error { return a.Deregister(ctx, group, service, one) }, nil},
		{"registered again", func() error { _, err := a.Register(ctx, group, service, one); return err }, []agent.Host{one}},
	})
}

func unsubscribed(ctx context.Context, k *kit) error {
	_, b, at, _, err := k.pair(ctx)
	if err != nil {
		return err
	}
	service := k.name("unsubscribed")
	feed, err := b.Subscribe(ctx, group, service)
	if err != nil {
		return err
	}
	if err := follow(ctx, feed, []step{
		{"registered", func() error { return register(ctx, at, service, instance(1)) }, []agent.Host{instance(1)}},
	}); err != nil {
		return err
	}
	if err := b.Unsubscribe(ctx, group, service); err != nil {
		return err
	}
	before := feed.Len()
	if err := register(ctx, at, service, instance(2)); err != nil {
		return err
	}
	wait, cancel := context.WithTimeout(ctx, holdFor)
	defer cancel()
	if l, err := feed.Await(wait, before, isList(numbered(2)...)); err == nil {
		return fmt.Errorf("called back with %s after unsubscribing", addresses(l.Hosts))
	}
	return nil
}

// fuzzyWatch: services appear and disappear, those that were there before too.
func fuzzyWatch(ctx context.Context, k *kit) error {
	_, b, at, _, err := k.pair(ctx)
	if err != nil {
		return err
	}
	early, late := k.name("fuzzy-early"), k.name("fuzzy-late")
	if err := register(ctx, at, early, instance(1)); err != nil {
		return err
	}
	feed, err := b.Fuzzy(ctx, group, k.name("fuzzy-*"))
	if err != nil {
		return err
	}
	steps := []struct {
		do              func() error
		service, change string
	}{
		{func() error { return nil }, early, "ADD_SERVICE"},
		{func() error { return register(ctx, at, late, instance(1)) }, late, "ADD_SERVICE"},
		{func() error { return deregister(ctx, at, late, instance(1)) }, late, "DELETE_SERVICE"},
	}
	for _, s := range steps {
		if err := s.do(); err != nil {
			return err
		}
		wait, cancel := context.WithTimeout(ctx, 2*seenWithin)
		_, err := feed.Await(wait, 0, func(l agent.Line) bool { return l.Service == s.service && l.Change == s.change })
		cancel()
		if err != nil {
			return fmt.Errorf("%s of %s: %w; %+v", s.change, s.service, err, feed.Since(0))
		}
	}
	return nil
}

// burst: changes at once share a millisecond, and clients drop a list whose time is not newer.
func burst(ctx context.Context, k *kit) error {
	b, err := k.open(ctx, k.cluster.Nodes...)
	if err != nil {
		return err
	}
	defer b.Close(ctx)
	service, hosts := k.name("burst"), make([]agent.Host, 30)
	feed, err := b.Subscribe(ctx, group, service)
	if err != nil {
		return err
	}
	var wg sync.WaitGroup
	errs := make([]error, len(hosts))
	for i := range hosts {
		hosts[i] = instance(i + 1)
		at := k.cluster.Nodes[i%len(k.cluster.Nodes)]
		wg.Go(func() { errs[i] = register(ctx, at, service, hosts[i]) })
	}
	wg.Wait()
	_, err = feed.Await(ctx, 0, isList(hosts...))
	return errors.Join(append(errs, err)...)
}

// dubboName uses characters that Nacos 1 refuses, and looks for the subscriber with the v3 admin API.
func dubboName(ctx context.Context, k *kit) error {
	c, err := k.open(ctx, k.cluster.Nodes[0])
	if err != nil {
		return err
	}
	defer c.Close(ctx)
	service := k.name("providers:shop.Cart$Iface:*:")
	feed, err := c.Subscribe(ctx, group, service)
	if err != nil {
		return err
	}
	_, err = c.Register(ctx, group, service, instance(1))
	if err == nil {
		_, err = feed.Await(ctx, 0, isList(instance(1)))
	}
	if err != nil {
		return err
	}
	return eventually(ctx, lateWithin, func() error {
		body, err := ask(ctx, http.MethodGet,
			"http://"+k.cluster.Nodes[1].HTTP+"/nacos/v3/admin/ns/service/subscribers?serviceName="+url.QueryEscape(service))
		if err == nil && !bytes.Contains(body, []byte(`"agent":"Nacos-`)) {
			err = fmt.Errorf("another node shows %s", body)
		}
		return err
	})
}

package main

import (
	"context"
	"errors"
	"fmt"
	"syscall"
	"time"

	"github.com/rollcall-io/rollcall/test/compat/cluster"
)

// These run only in west.
var tax, stock = service{"public", "tax", 2}, service{"prod", "stock", 3}

type world struct {
	east, west *site
	// orders are the consumers in east and in west, and stock is the one in east.
	orders []consumer
	stock  consumer
}

func (w *world) sites() []*site { return []*site{w.east, w.west} }

// inBoth finishes each step in both sites before the next.
func (w *world) inBoth(steps ...func(*site) error) error {
	for _, step := range steps {
		for _, s := range w.sites() {
			if err := step(s); err != nil {
				return err
			}
		}
	}
	return nil
}

func (w *world) link(ctx context.Context) error {
	public := []string{"public"}
	return w.inBoth(
		func(s *site) error { return s.writeLinks(public, public) },
		func(s *site) error { return s.start(ctx) },
		func(s *site) error { return s.issueToken("link", public...) },
		func(s *site) error { return s.until("doctor") },
		func(s *site) error { return s.must("namespaces set public --yes --fallback " + s.mirrorOf("public")) },
		func(s *site) error { return s.provide(ctx, orders) },
		func(s *site) error {
			c, err := s.consume(ctx, orders, s)
			w.orders = append(w.orders, c)
			return err
		},
		func(s *site) error { return s.until("explain orders -n " + s.mirrorOf("public")) },
	)
}

// addNamespace takes the steps of the guide in their order.
func (w *world) addNamespace(ctx context.Context) (err error) {
	both := []string{"public", "prod"}
	err = w.inBoth(
		func(s *site) error { return s.issueToken("link-2", both...) },
		func(s *site) error { return s.writeLinks(both, both[:1]) },
		func(s *site) error { return s.writeLinks(both, both) },
		func(s *site) error { return s.until("doctor") },
		func(s *site) error { return s.must("namespaces set prod --yes --fallback " + s.mirrorOf("prod")) },
	)
	if err != nil {
		return err
	}
	if err := w.west.provide(ctx, stock); err != nil {
		return err
	}
	w.stock, err = w.east.consume(ctx, stock, w.west)
	return errors.Join(err, w.servedBy(ctx, w.east, w.west))
}

// keepMirror keeps only the mirror of public, so that of prod shows what happens otherwise.
func (w *world) keepMirror(ctx context.Context) error {
	if err := w.west.provide(ctx, tax); err != nil {
		return err
	}
	kept, err := w.east.consume(ctx, tax, w.west)
	if err != nil {
		return err
	}
	lostNodes := w.west.Nodes[1:]
	for _, n := range lostNodes {
		if err := w.west.Stop(n, syscall.SIGKILL); err != nil {
			return err
		}
	}
	lost := time.Now()
	return inOrder(
		func() error { return w.east.must("namespaces set west --keep-for 4h") },
		func() error { return w.east.replaceLeader() },
		func() error { return w.outlastTTL(ctx, kept, lost) },
		func() error { return w.east.exec("namespaces set west-prod --keep-for 4h").is(2) },
		func() error { return w.east.must("namespaces set west --keep-for 0 --yes") },
		func() error { return kept.comesToHold(ctx) },
		w.west.StartAll,
		func() error { return errors.Join(kept.comesToHold(ctx, w.west), w.stock.comesToHold(ctx, w.west)) },
	)
}

// replaceLeader shows that a deadline is not only in the leader's memory.
func (s *site) replaceLeader() error { return cluster.NewFaults(s.Cluster).KillLeader() }

func (w *world) outlastTTL(ctx context.Context, kept consumer, lost time.Time) error {
	var emptied time.Duration
	for time.Since(lost) < ttl+within {
		if err := kept.holds(ctx, w.west); err != nil {
			return err
		}
		if emptied == 0 && w.stock.holds(ctx) == nil {
			emptied = time.Since(lost)
		}
		time.Sleep(250 * time.Millisecond)
	}
	fmt.Printf("figure with a ttl of %v, the kept list lasted %.0f s so far, and the other %.0f s\n", ttl, time.Since(lost).Seconds(), emptied.Seconds())
	return w.stock.holds(ctx)
}

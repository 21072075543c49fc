package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/test/compat/agent"
)

const (
	// followed is how many services a connection follows without subscription memory.
	followed = 40
	// lookingFor is how long the applications look their services up while they are refused.
	lookingFor = 8 * time.Second
)

// play runs one case. The services have version 1 at first, 2 during the cause, and 3 once all have caught up after it.
func (r *run) play(ctx context.Context, c testCase) error {
	w, err := r.startWorld(ctx, c)
	defer w.stop()
	if err != nil {
		return err
	}
	if err := w.meetCause(ctx); err != nil {
		return err
	}
	since := w.watched.Len()
	if w.reconnect {
		w.each(func(a *application) error { return w.awaitReturn(ctx, a) })
	}
	if err := w.publish(ctx, 2); err != nil {
		return err
	}
	w.each(func(a *application) error { return w.whileRefused(ctx, a) })
	if p, is := w.cause.(*permission); is {
		r.report(helperKind, c.name, p.listServices(ctx, w), "lists of services")
	}
	ended := time.Now()
	if err := w.cause.end(ctx, w); err != nil {
		return err
	}
	w.each(func(a *application) error {
		defer func() { a.recovered = time.Since(ended) }()
		return w.awaitVersion(ctx, a, 2)
	})
	if err := w.publish(ctx, 3); err != nil {
		return err
	}
	w.each(func(a *application) error { return w.awaitVersion(ctx, a, 3) })
	w.each(func(a *application) error { return errors.Join(a.checkCallbacks(), w.checkProvider(ctx, a, since)) })
	for _, a := range w.apps {
		r.report(a.kind, c.name, a.failure, fmt.Sprintf("%d errors at the start, %d connections, slowest of %d lookups %s, current after %s",
			a.errors, len(a.connections), a.lookups, a.slowest.Round(time.Millisecond), a.recovered.Round(100*time.Millisecond)))
	}
	if w.refusals(ctx) == 0 {
		return errors.New("nothing was refused, so the case shows nothing")
	}
	return nil
}

// meetCause starts the applications and the cause, in the order of the case.
func (w *world) meetCause(ctx context.Context) error {
	servers, err := w.cause.prepare(ctx, w)
	if err == nil && !w.reconnect {
		err = w.cause.begin(ctx, w)
	}
	if err != nil {
		return err
	}
	for _, k := range w.sdks {
		a, err := w.openApplication(ctx, k, servers)
		if err != nil {
			return err
		}
		w.apps = append(w.apps, a)
	}
	if q, is := w.cause.(*quota); is && !w.reconnect {
		if err := q.registerMore(ctx, w); err != nil {
			return err
		}
	}
	w.each(func(a *application) error {
		return a.subscribe(ctx, func(service string) bool { return !w.reconnect && w.mayRefuse(service) })
	})
	w.each(func(a *application) error {
		return a.await(ctx, w, patience, func() error { return w.listed(a, w.watched.Len()-1) })
	})
	if !w.reconnect {
		return nil
	}
	return w.cause.begin(ctx, w)
}

func (w *world) mayRefuse(service string) bool {
	return w.crowded || slices.Contains(w.refused, service)
}

// each takes a step with all applications at once, except those that have failed.
func (w *world) each(step func(*application) error) {
	var all sync.WaitGroup
	for _, a := range w.apps {
		if a.failure == nil {
			all.Go(func() { a.failure = step(a) })
		}
	}
	all.Wait()
}

func (w *world) awaitReturn(ctx context.Context, a *application) error {
	return a.await(ctx, w, patience+a.patience(), func() error {
		if len(a.connections) < 2 {
			return errors.New("it has not registered again")
		}
		return nil
	})
}

// whileRefused checks that the other lists go on, that nobody waits, and that no forbidden list arrives.
func (w *world) whileRefused(ctx context.Context, a *application) error {
	err := a.await(ctx, w, a.patience(), func() error {
		stale := a.behind(2)
		if len(stale) > len(services)-followed || slices.ContainsFunc(stale, func(s string) bool { return !w.mayRefuse(s) }) {
			return fmt.Errorf("during the refusals, these lists are not current: %v", stale)
		}
		return nil
	})
	for until := time.Now().Add(lookingFor); err == nil && time.Now().Before(until); sleep(ctx, 500*time.Millisecond) {
		err = a.await(ctx, w, 0, func() error { return a.lookUp(ctx) })
	}
	if _, forbids := w.cause.(*permission); err == nil && forbids && len(a.behind(2)) != len(special) {
		err = fmt.Errorf("it got a forbidden list: only %v are old", a.behind(2))
	}
	if err == nil && w.slowest > 0 && a.slowest > w.slowest {
		err = fmt.Errorf("a lookup took over %s", w.slowest)
	}
	return err
}

func (w *world) awaitVersion(ctx context.Context, a *application, version int) error {
	return a.await(ctx, w, a.patience(), func() error {
		if stale := a.behind(version); len(stale) > 0 {
			return fmt.Errorf("after the refusals, these lists lack version %d: %v", version, stale)
		}
		return nil
	})
}

// checkProvider fails if a consumer ever missed the application's gateway, or if the application went from node to node.
func (w *world) checkProvider(ctx context.Context, a *application, since int) error {
	most := 1 + w.moves
	if w.reconnect {
		most++
	}
	if len(a.connections) > most || w.connectionOf(ctx, a.own) == "" {
		return fmt.Errorf("it is not listed, or has registered over too many connections: %v", a.connections)
	}
	return w.listed(a, since-1)
}

// listed fails unless the watcher's lists have the application's gateway, from one on.
func (w *world) listed(a *application, from int) error {
	lists := w.watched.Since(max(from, 0))
	lacks := func(l agent.Line) bool {
		return !slices.ContainsFunc(l.Hosts, func(h agent.Host) bool { return h.IP == a.own.IP })
	}
	if len(lists) == 0 || slices.ContainsFunc(lists, lacks) {
		return errors.New("its gateway was missing from a consumer's list")
	}
	return nil
}

// refusals counts those of the case's kind on all nodes.
func (w *world) refusals(ctx context.Context) (sum float64) {
	nodes := w.Nodes
	if w.lone != nil {
		nodes = w.lone.Nodes[:1]
	}
	for _, n := range nodes {
		sum += w.metric(ctx, n, w.evidence)
	}
	return sum
}

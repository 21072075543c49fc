package main

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"
)

// The exit codes of an evacuation that has changed nothing, and of one that must be undone.
const refused, inForce = 1, 7

var orders = service{"public", "orders", 1}

func (s *site) selector() string { return " -A --inside " + s.network + ".0/24" }

func (s *site) evacuate() result {
	return s.exec("drain" + s.selector() + " --reason test --yes --require-serving --wait-timeout 2m")
}

func (s *site) moveBack() error { return s.must("undrain" + s.selector() + " --wait") }

// servedBy checks both sites' consumers of orders, without waiting: each command has waited.
func (w *world) servedBy(ctx context.Context, inEast, inWest *site) error {
	return errors.Join(w.orders[0].holds(ctx, inEast), w.orders[1].holds(ctx, inWest))
}

func (w *world) evacuateInTurn(ctx context.Context) error {
	if err := w.east.must("drain" + w.east.selector() + " --require-serving --dry-run"); err != nil {
		return err
	}
	began := time.Now()
	first := w.east.evacuate()
	fmt.Printf("figure the evacuation took %d ms\n", time.Since(began).Milliseconds())
	if err := errors.Join(first.is(0), w.servedBy(ctx, w.west, w.west)); err != nil {
		return err
	}
	if strings.Contains(first.stderr, "No instance matches") {
		return fmt.Errorf("an ordinary evacuation warns:\n%s", first.stderr)
	}
	return inOrder(
		func() error { return w.west.evacuate().is(refused) },
		func() error { return w.west.hasNoDrain() },
		func() error { return w.servedBy(ctx, w.west, w.west) },
		w.east.moveBack,
		func() error { return w.servedBy(ctx, w.east, w.west) },
		w.neverEmpty,
	)
}

func (s *site) hasNoDrain() error {
	r := s.exec("overrides -A")
	if strings.Contains(r.stdout, s.network) {
		return fmt.Errorf("a refused evacuation has left a drain:\n%s", r.stdout)
	}
	return r.is(0)
}

func (w *world) neverEmpty() error {
	for _, c := range w.orders {
		served := false // a subscription may begin with an empty list
		for _, callback := range c.callbacks.Since(0) {
			if served && len(callback.Hosts) == 0 {
				return fmt.Errorf("the consumer in %s has had an empty list", c.site.name)
			}
			served = len(callback.Hosts) > 0
		}
	}
	return nil
}

// evacuateAtOnce gives the sites a growing head start in turn, so that the commands meet at different steps.
func (w *world) evacuateAtOnce(ctx context.Context, rounds int) error {
	outcomes := map[string]int{}
	for round := range rounds {
		first := w.sites()[round%2]
		var early, late result
		var both sync.WaitGroup
		both.Go(func() { early = first.evacuate() })
		time.Sleep(time.Duration(round/2%5) * 25 * time.Millisecond)
		late = first.other.evacuate()
		both.Wait()
		outcomes[fmt.Sprintf("%d+%d", early.code, late.code)]++
		if err := w.settle(ctx, map[*site]result{first: early, first.other: late}); err != nil {
			return fmt.Errorf("round %d: %w", round+1, err)
		}
	}
	fmt.Printf("figure rounds by their exit codes: %v\n", outcomes)
	return nil
}

// settle does what the runbook asks after each exit code. A site that has succeeded may then stop its providers.
func (w *world) settle(ctx context.Context, results map[*site]result) error {
	if results[w.east].code == 0 && results[w.west].code == 0 {
		return errors.New("both evacuations exit with 0")
	}
	var evacuated *site
	for s, r := range results {
		var err error
		switch r.code {
		case 0:
			evacuated = s
		case inForce:
			err = s.moveBack()
		default:
			err = errors.Join(r.is(refused), s.hasNoDrain())
		}
		if err != nil {
			return err
		}
	}
	if evacuated != nil {
		if err := errors.Join(w.servedBy(ctx, evacuated.other, evacuated.other), evacuated.moveBack()); err != nil {
			return err
		}
	}
	return w.servedBy(ctx, w.east, w.west)
}

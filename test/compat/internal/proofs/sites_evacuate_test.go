package proofs

import (
	"context"
	"strings"
	"sync"
	"testing"
	"time"
)

// The exit codes of an evacuation that has changed nothing, and of one that must be undone.
const (
	evacuationRefused = 1
	evacuationInForce = 7
)

// evacuateInTurn evacuates east, after which both consumers hold west's provider. The evacuation of west is then
// refused and leaves no drain. No list is ever empty.
func (p *sitePair) evacuateInTurn(ctx context.Context, t *testing.T) {
	p.east.admin.must(t, "drain "+p.east.selector()+" --dry-run")
	began := time.Now()
	first := p.east.evacuate(t)
	t.Logf("the evacuation took %d ms", time.Since(began).Milliseconds())
	first.want(t, 0)
	p.wantServedBy(ctx, t, p.west, p.west)
	if strings.Contains(first.stderr, "No instance matches") {
		t.Fatalf("an ordinary evacuation warns:\n%s", first.stderr)
	}

	p.west.evacuate(t).want(t, evacuationRefused)
	p.west.wantNoDrain(t)
	p.wantServedBy(ctx, t, p.west, p.west)
	p.east.moveBack(t)
	p.wantServedBy(ctx, t, p.east, p.west)

	for _, c := range p.orders {
		served := false // a subscription may begin with an empty list
		for _, callback := range c.callbacks.Since(0) {
			if served && len(callback.Hosts) == 0 {
				t.Fatalf("the consumer in %s has had an empty list", c.site.name)
			}
			served = len(callback.Hosts) > 0
		}
	}
}

// evacuateAtOnce gives the sites in turn a head start of up to 100 ms, so that the commands meet at different steps.
// Never may both succeed.
func (p *sitePair) evacuateAtOnce(ctx context.Context, t *testing.T) {
	first := p.east
	for round := range *sitesRounds {
		var early result
		var running sync.WaitGroup
		running.Go(func() { early = first.evacuate(t) })
		time.Sleep(time.Duration(round/2%5) * 25 * time.Millisecond)
		late := first.other.evacuate(t)
		running.Wait()
		t.Logf("round %d: %s exits with %d, and %s with %d", round+1, first.name, early.code, first.other.name, late.code)
		if early.code == 0 && late.code == 0 {
			t.Fatal("both evacuations have succeeded")
		}
		p.settle(ctx, t, map[*site]result{first: early, first.other: late})
		first = first.other
	}
}

// settle does what the runbook asks after each exit code. A site that has succeeded may then stop its providers, so
// both consumers must hold the other site's.
func (p *sitePair) settle(ctx context.Context, t *testing.T, results map[*site]result) {
	var evacuated *site
	for s, r := range results {
		switch r.code {
		case 0:
			evacuated = s
		case evacuationInForce:
			s.moveBack(t)
		default:
			r.want(t, evacuationRefused)
			s.wantNoDrain(t)
		}
	}
	if evacuated != nil {
		p.wantServedBy(ctx, t, evacuated.other, evacuated.other)
		evacuated.moveBack(t)
	}
	p.wantServedBy(ctx, t, p.east, p.west)
}

// wantServedBy checks both sites' consumers of orders without waiting, because each command has waited.
func (p *sitePair) wantServedBy(ctx context.Context, t *testing.T, inEast, inWest *site) {
	t.Helper()
	must(t, p.orders[0].holds(ctx, inEast))
	must(t, p.orders[1].holds(ctx, inWest))
}

func (s *site) selector() string { return "-A --inside " + s.network + ".0/24" }

func (s *site) evacuate(t *testing.T) result {
	return s.admin.run(t, "drain "+s.selector()+" --reason test --yes --wait")
}

func (s *site) moveBack(t *testing.T) {
	t.Helper()
	s.admin.must(t, "undrain "+s.selector()+" --wait")
}

func (s *site) wantNoDrain(t *testing.T) {
	t.Helper()
	if overrides := s.admin.must(t, "overrides -A"); strings.Contains(overrides, s.network) {
		t.Fatalf("a refused evacuation has left a drain in %s:\n%s", s.name, overrides)
	}
}

package linker

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/internal/link"
	"github.com/rollcall-io/rollcall/internal/system/clock"
	"github.com/rollcall-io/rollcall/internal/traffic/mirror"
	"github.com/rollcall-io/rollcall/registry"
)

// renewEvery is how long a node lends under one renewal. A loan lasts that much longer than the mirror and its clients need.
const renewEvery = 30 * time.Second

// loanClock times loans on this node's monotonic clock, so that a wrong wall clock cannot end one early.
type loanClock struct {
	// turn guards renewed, which has the start of this node's last renewal for each link.
	turn    chan struct{}
	renewed map[string]time.Time

	mu   sync.Mutex
	seen map[mirror.Loan]time.Time
}

func newLoanClock() loanClock {
	return loanClock{turn: make(chan struct{}, 1), renewed: map[string]time.Time{}, seen: map[mirror.Loan]time.Time{}}
}

// overdue notes the present loans, and returns those that have been unchanged for their duration.
func (c *loanClock) overdue(present mirror.Loans) (due []mirror.Loan) {
	c.mu.Lock()
	defer c.mu.Unlock()
	maps.DeleteFunc(c.seen, func(loan mirror.Loan, _ time.Time) bool { return !slices.Contains(present, loan) })
	for _, loan := range present {
		if since, known := c.seen[loan]; !known {
			c.seen[loan] = time.Now()
		} else if time.Since(since) >= millis(loan.DurationMs) {
			due = append(due, loan)
		}
	}
	return due
}

// Run times the loans on every node, so that a new leader need not begin again. It returns the error of ctx.
func (l *Linker) Run(ctx context.Context) error {
	for clock.Sleep(ctx, time.Second) {
		l.loans.overdue(l.opts.Records.Loans())
	}
	for _, p := range l.peers {
		p.CloseIdle()
	}
	return ctx.Err()
}

// loansOf is the renewal of all that a link lends.
func (l *Linker) loansOf(p *link.Peer) (c mirror.Lend) {
	for _, id := range p.Lend {
		c.Loans = append(c.Loans, mirror.Loan{Link: p.Name, Namespace: id, DurationMs: (renewEvery + p.MirrorTTL() + l.opts.ComeBack).Milliseconds()})
	}
	return c
}

// renew makes sure that the loans of a link outlast the response that follows.
func (l *Linker) renew(ctx context.Context, p *link.Peer) error {
	select {
	case l.loans.turn <- struct{}{}:
		defer func() { <-l.loans.turn }()
	case <-ctx.Done():
		return registry.ErrTimeout
	}
	began, renewal, present := time.Now(), l.loansOf(p), l.opts.Records.Loans()
	lacking := slices.ContainsFunc(renewal.Loans, func(want mirror.Loan) bool {
		have, _ := present.Get(want.Link, want.Namespace)
		return have.Expired || have.DurationMs < want.DurationMs
	})
	if !lacking && began.Sub(l.loans.renewed[p.Name]) < renewEvery {
		return nil
	}
	if _, err := l.opts.Node.Propose(ctx, renewal); err != nil {
		return err
	}
	l.loans.renewed[p.Name] = began
	return nil
}

// loanUpkeep is what a leader proposes about loans. It opens one before anybody has read it, because this cluster may have
// lost its data while the other still has the mirror.
func (l *Linker) loanUpkeep() (commands []mirror.Lend) {
	present := l.opts.Records.Loans()
	for _, p := range l.peers {
		for _, loan := range l.loansOf(p).Loans {
			if _, found := present.Get(loan.Link, loan.Namespace); !found {
				commands = append(commands, mirror.Lend{Loans: []mirror.Loan{loan}})
			}
		}
	}
	overdue := l.loans.overdue(present)
	for _, loan := range present {
		p := l.peer(loan.Link)
		unwanted := p == nil || !slices.Contains(p.Lend, loan.Namespace)
		if loan.Expired && unwanted || !loan.Expired && slices.Contains(overdue, loan) {
			loan.Expired = true
			commands = append(commands, mirror.Lend{Loans: []mirror.Loan{loan}, Forget: unwanted})
		}
	}
	return commands
}

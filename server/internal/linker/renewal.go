package linker

import (
	"context"
	"time"

	"github.com/rollcall-io/rollcall/internal/link"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/traffic/mirror"
)

// renewEvery is how long a node lends under one renewal. A loan lasts that much longer than the mirror and its clients need.
const renewEvery = time.Minute

// borrower is what one node knows of the cluster that reads over a link. turn guards the rest.
type borrower struct {
	turn chan struct{}
	// read and renewed have, by namespace, the last request and the start of this node's last renewal.
	read, renewed map[string]time.Time
	// cluster is the id behind the link's servers when they were last asked, or "" if they did not tell.
	cluster string
	asked   time.Time
}

func newBorrower() *borrower {
	return &borrower{turn: make(chan struct{}, 1), read: map[string]time.Time{}, renewed: map[string]time.Time{}}
}

func (l *Linker) newLoan(p *link.Peer, namespace, reader string) mirror.Loan {
	return mirror.Loan{Link: p.Name, Namespace: namespace, FirstReader: reader, DurationMs: (renewEvery + p.MirrorTTL() + l.opts.ComeBack).Milliseconds()}
}

// renew makes sure that a loan outlasts the response that follows. The link's other loans that are in use share the entry.
func (l *Linker) renew(ctx context.Context, p *link.Peer, namespace, caller string) error {
	b := l.borrowers[p.Name]
	select {
	case b.turn <- struct{}{}:
		defer func() { <-b.turn }()
	case <-ctx.Done():
		return registry.ErrTimeout
	}
	if err := b.verify(ctx, p, caller); err != nil {
		return err
	}
	began := time.Now()
	b.read[namespace] = began
	have, _ := l.opts.Records.Loans().Get(p.Name, namespace)
	if !have.Expired && have.DurationMs >= l.newLoan(p, namespace, caller).DurationMs && began.Sub(b.renewed[namespace]) < renewEvery {
		return nil
	}
	var renewal mirror.Lend
	for _, id := range p.Lend {
		if began.Sub(b.read[id]) < 2*link.Hold {
			renewal.Loans = append(renewal.Loans, l.newLoan(p, id, caller))
		}
	}
	if _, err := l.opts.Node.Propose(ctx, renewal); err != nil {
		return err
	}
	for _, loan := range renewal.Loans {
		b.renewed[loan.Namespace] = began
	}
	return nil
}

// verify refuses a third cluster with copied settings, whose consumers no wait would reach. While the link's servers do not tell
// their id, any caller passes: waits fail then anyway.
func (b *borrower) verify(ctx context.Context, p *link.Peer, caller string) error {
	const askEvery, askTimeout = 10 * time.Second, time.Second
	if b.cluster != caller && time.Since(b.asked) >= askEvery {
		ctx, cancel := context.WithTimeout(ctx, askTimeout)
		defer cancel()
		b.cluster, b.asked = p.ClusterID(ctx), time.Now()
	}
	if b.cluster != "" && b.cluster != caller {
		return registry.Invalid("link", p.Name, "leads from there to a third cluster: correct its servers there, or give each pair of clusters its own link")
	}
	return nil
}

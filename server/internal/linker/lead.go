package linker

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/internal/link"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/system/clock"
	"github.com/rollcall-io/rollcall/internal/traffic/mirror"
)

// Lead keeps the mirrors and loans for one term, and returns when ctx ends.
func (l *Linker) Lead(ctx context.Context, term uint64) {
	for l.opts.State.ClusterID() == "" {
		if !clock.Sleep(ctx, retryPause) {
			return
		}
	}
	for ctx.Err() == nil {
		l.leadEdition(ctx, term)
	}
}

// leadEdition returns when ctx ends or the links change. The next keepers then begin as those of a new leader do.
func (l *Linker) leadEdition(ctx context.Context, term uint64) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	stop := context.AfterFunc(l.edition.Load().inUse, cancel)
	defer stop()
	j := &journal{node: l.opts.Node, term: term, turn: make(chan struct{}, 1)}
	mirrors := l.opts.Records.Mirrors()
	for _, m := range l.wanted() {
		mirrors = mirror.With(mirrors, m)
	}
	var keepers sync.WaitGroup
	defer keepers.Wait()
	for _, m := range mirrors {
		k := &keeper{Linker: l, journal: j, namespace: m.Namespace, started: time.Now(), log: l.opts.Log.With("link", m.Link, "mirror", m.Namespace)}
		keepers.Go(func() { k.run(ctx) })
	}
	if len(mirrors) > 0 {
		keepers.Go(func() { l.handOver(ctx) })
	}
	for _, p := range l.peers() {
		if len(p.Mirror) == 0 && p.TokenFile != "" {
			keepers.Go(func() { showToken(ctx, p) })
		}
	}
	for {
		for _, c := range l.loanUpkeep() {
			_, err := l.opts.Node.ProposeAsLeader(ctx, term, c) // the next round repeats what has failed
			if loan := c.Loans[0]; err == nil && loan.Expired && !c.Forget {
				l.opts.Log.Warn("the other cluster no longer reads, so --wait skips it if it does not respond", "link", loan.Link, "namespace", loan.Namespace)
			}
		}
		if !clock.Sleep(ctx, time.Second) {
			return
		}
	}
}

// showToken keeps the token of a link without mirrors in use, so that the other cluster warns of its end. Only waits need it otherwise.
func showToken(ctx context.Context, p *link.Peer) {
	const every = 10 * time.Minute
	for clock.Sleep(ctx, every) {
		asking, cancel := context.WithTimeout(ctx, link.CheckTimeout)
		p.ClusterID(asking)
		cancel()
	}
}

// journal commits the changes of all mirrors in one term. Each command also carries the records that others have only noted,
// so any number of idle mirrors cost one entry for each heartbeat. It is safe for concurrent use.
type journal struct {
	node Node
	term uint64
	// turn keeps commands in the order in which they took their records.
	turn chan struct{}

	mu     sync.Mutex
	noted  mirror.Mirrors
	beaten time.Time
}

// note leaves the record of an existing mirror to the next command.
func (j *journal) note(m mirror.Mirror) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.noted = mirror.With(j.noted, m)
}

// takeHeartbeat reports whether the caller is the one to commit the next heartbeat.
func (j *journal) takeHeartbeat() bool {
	j.mu.Lock()
	defer j.mu.Unlock()
	due := time.Since(j.beaten) >= heartbeat
	if due {
		j.beaten = time.Now()
	}
	return due
}

// commit returns when this node has applied a command. Its own records replace noted ones.
func (j *journal) commit(ctx context.Context, c mirror.Update) (command.Result, error) {
	select {
	case j.turn <- struct{}{}:
		defer func() { <-j.turn }()
	case <-ctx.Done():
		return command.Result{}, registry.ErrNotLeader
	}
	j.mu.Lock()
	c.Term, c.Mirrors, j.noted = j.term, slices.Concat([]mirror.Mirror(j.noted), c.Mirrors), nil
	j.mu.Unlock()
	return j.node.ProposeAsLeader(ctx, j.term, c)
}

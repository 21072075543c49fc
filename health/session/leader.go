package session

import (
	"context"
	"math"
	"slices"
	"time"

	"github.com/hashicorp/go-hclog"
	"golang.org/x/sync/errgroup"

	"github.com/rollcall-io/rollcall/health/lease"
	"github.com/rollcall-io/rollcall/health/propose"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/registry/liveness"
)

// term is one term of this node as the leader.
type term struct {
	number   uint64
	opts     *Options
	log      hclog.Logger
	metrics  *metrics
	clock    *lease.Clock
	table    *table
	proposer *propose.Proposer
	judge    *judge // the close loop's own
	due      chan due

	// These are the scan loop's own: due.seen of the last scan, and whether it kept overdue sessions.
	seen     map[string]sighting
	awaiting bool
}

// Lead does a leader's work for one term: it takes renewals and closes the sessions of nodes
// that were silent for longer than the TTL. It is called once the term's own first command is
// applied here. It blocks until ctx ends and has then waited for all that it started.
func (m *Manager) Lead(ctx context.Context, number uint64) {
	clock := lease.NewClock(m.opts.Now)
	t := &term{
		number: number, opts: &m.opts, log: m.log, metrics: m.metrics, clock: clock, due: make(chan due),
		table:    newTable(m.opts, clock, number),
		proposer: propose.New(m.opts.Cluster, number, m.log, m.metrics.unknown.Inc),
	}
	t.judge = &judge{state: m.opts.State, table: t.table}
	if m.postponed.Load() {
		t.table.held = clock.Now() + postponeFor
	}
	t.table.inherit(m.notes.get(m.opts.Now()))
	m.term.Store(t)
	var group errgroup.Group
	group.Go(func() error { t.scanLoop(ctx); return nil })
	group.Go(func() error { t.closeLoop(ctx); return nil })
	_ = group.Wait()
	m.term.Store(nil)
	last, as := t.answer()
	m.notes.set(last, as)
	m.metrics.setAges(nil)
}

// answer is what the other nodes and the next leader must know, as of a time on the node's clock.
func (t *term) answer() (a liveness.SessionRenewalAnswer, as time.Duration) {
	a = liveness.SessionRenewalAnswer{Term: t.number, Postpones: t.table.postpones(), Returning: t.table.stillReturning()}
	a.Silent, as = t.table.silent()
	return a, as
}

// scanLoop looks at all nodes at each interval until ctx ends. It waits for nothing.
func (t *term) scanLoop(ctx context.Context) {
	lease.ScanLoop(ctx, t.opts.ScanInterval, t.opts.Now, t.scan, func(gap time.Duration) {
		t.clock.Skip(gap)
		t.log.Warn("scan came late: no node's silence grew in the gap, the round is skipped", "gap", gap)
	})
}

func (t *term) scan() {
	if !t.opts.Ready() { // as while this node's disk hangs: no client can register
		t.clock.Skip(t.opts.ScanInterval)
		return
	}
	d := t.table.scan(t.opts.State.SessionNodes())
	t.watchReturns(&d)
	t.metrics.setAges(t.table.ages())
	d.challenges = t.opts.State.Challenges()
	if len(d.lost)+len(d.excepted)+len(d.challenges) == 0 {
		return
	}
	select {
	case t.due <- d:
	default: // the closer is at work; the next scan finds it again
	}
}

// closeLoop closes what scans found due. One batch is in flight at a time.
func (t *term) closeLoop(ctx context.Context) {
	failing := false
	for {
		select {
		case <-ctx.Done():
			return
		case d := <-t.due:
			err := t.close(ctx, d)
			if err != nil && ctx.Err() == nil && !failing {
				t.log.Warn("sessions stay until leadership is confirmed and the log takes their close", "term", t.number, "err", err)
			}
			failing = err != nil
		}
	}
}

func (t *term) close(ctx context.Context, d due) error {
	if err := t.resolve(ctx, d); err != nil {
		return err
	}
	for _, key := range d.lost {
		if err := t.closeLost(ctx, key, d); err != nil {
			return err
		}
	}
	for key, ids := range d.excepted {
		ids = slices.DeleteFunc(ids, func(id string) bool { return d.awaited[id] })
		for chunk := range slices.Chunk(ids, registry.MaxSessionClose) {
			if err := t.closeExcepted(ctx, key, chunk, d.at); err != nil {
				return err
			}
		}
	}
	return nil
}

// closeLost closes the sessions of a silent start that have no grace left, batch by batch.
// Leadership is confirmed after a batch was collected, and the silence read again.
func (t *term) closeLost(ctx context.Context, key start, d due) error {
	late := t.table.pastTTL(key, d.at)
	expired := slices.DeleteFunc(t.opts.State.SessionsOf(key.node, key.epoch, math.MaxInt), func(r registry.SessionRef) bool {
		return d.awaited[r.ID] || extraGrace(t.opts.State, r.ID) > late
	})
	// While a fleet returns, each scan closes the sessions that have just been replaced.
	routine := len(d.awaited) > 0 && !slices.ContainsFunc(expired, func(r registry.SessionRef) bool { return !d.seen[r.ID].replaced })
	closed := 0
	defer func() {
		if closed > 0 && !routine {
			t.log.Warn("node is lost: its sessions are closed", "node", key.node, "epoch", key.epoch, "sessions", closed)
		}
	}()
	for items := range slices.Chunk(expired, registry.MaxSessionClose) {
		if err := t.proposer.Verify(ctx); err != nil {
			return err
		}
		if !t.table.lost(key, d.at) {
			return nil
		}
		n, err := t.propose(ctx, items, true)
		t.metrics.lost.Add(float64(n))
		if closed += n; err != nil {
			return err
		}
	}
	return nil // for those that published meanwhile the next scan looks again
}

// closeExcepted closes sessions that their node has excepted for longer than the TTL.
func (t *term) closeExcepted(ctx context.Context, key start, ids []string, at time.Duration) error {
	items := make([]registry.SessionRef, 0, len(ids))
	for _, id := range ids {
		if extra := extraGrace(t.opts.State, id); extra > 0 && len(t.table.overdue(key, []string{id}, at, extra)) == 0 {
			continue
		}
		if s, found := t.opts.State.Session(id); found && s.Node == key.node && s.Epoch == key.epoch {
			items = append(items, registry.SessionRef{ID: id, Published: s.Published})
		}
	}
	if len(items) == 0 {
		return nil
	}
	if err := t.proposer.Verify(ctx); err != nil {
		return err
	}
	still := t.table.overdue(key, ids, at, 0)
	items = slices.DeleteFunc(items, func(r registry.SessionRef) bool { return !slices.Contains(still, r.ID) })
	if len(items) == 0 {
		return nil
	}
	n, err := t.propose(ctx, items, false)
	t.metrics.excepted.Add(float64(n))
	if n > 0 {
		t.log.Info("closing sessions that their node no longer has", "node", key.node, "sessions", n)
	}
	return err
}

// propose closes sessions and tells how many were.
func (t *term) propose(ctx context.Context, items []registry.SessionRef, lost bool) (int, error) {
	res, err := t.proposer.Propose(ctx, command.SessionClose{Term: t.number, Items: items, Lost: lost})
	if err != nil {
		return 0, err
	}
	return len(items) - res.Skipped, nil
}

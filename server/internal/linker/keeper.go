package linker

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/rollcall-io/rollcall/internal/link"
	"github.com/rollcall-io/rollcall/internal/system/clock"
	"github.com/rollcall-io/rollcall/internal/traffic/mirror"
)

const (
	// heartbeat is how often an idle mirror's contact is committed. staleAfter is longer by enough for a new leader to try each server.
	heartbeat, staleAfter = 15 * time.Second, 30 * time.Second
	// pullEvery bounds the log entries of a busy link.
	pullEvery = 50 * time.Millisecond
	// retryPause follows a failure, and refusedPause one that needs an operator.
	retryPause, refusedPause = 250 * time.Millisecond, 2 * time.Second
)

// keeper keeps one mirror for one term.
type keeper struct {
	*Linker
	journal   *journal
	namespace string
	log       hclog.Logger
	started   time.Time

	// record is ahead of the state by what the journal has only noted.
	record mirror.Mirror
	// contact and holdUntil are those of the record, on the monotonic clock.
	contact, holdUntil time.Time
	// position is where the next request resumes. A mirror with gaps begins again at recopy.
	position link.Position
	recopy   time.Time
	// failures counts the requests since the last whole response, and reported is when their cause was last committed.
	failures int
	reported time.Time
}

// run begins again whenever a commit fails, since its outcome may be unknown.
func (k *keeper) run(ctx context.Context) {
	for {
		err := k.keep(ctx)
		if err == nil || !clock.Sleep(ctx, retryPause) {
			return
		}
		k.log.Debug("the mirror is compared again", "err", err)
	}
}

// keep returns nil when the mirror has been dropped.
func (k *keeper) keep(ctx context.Context) error {
	if _, err := k.journal.commit(ctx, mirror.Update{}); err != nil { // earlier commands have now been applied, or never will be
		return err
	}
	stored, _ := k.opts.Records.Mirrors().Get(k.namespace)
	k.adopt(stored)
	want, wanted := k.wanted().Get(k.namespace)
	if !sameSource(stored, want) {
		if err := k.retire(ctx); err != nil {
			return err
		}
	}
	if !wanted {
		_, err := k.journal.commit(ctx, mirror.Update{Drop: k.namespace})
		return err
	}
	if !sameSource(stored, want) {
		if err := k.claim(ctx, want); err != nil {
			return err
		}
	}
	if !k.edition.Load().reloaded { // an edit of the links file must not empty a stale mirror, so it counts from the next contact
		k.record.TTLMs = min(k.record.TTLMs, want.TTLMs) // a longer one needs the source's word, or its waits would end too early
	}
	return k.follow(ctx, k.peer(want.Link))
}

func (k *keeper) adopt(m mirror.Mirror) {
	now, wall := time.Now(), k.opts.Now().UnixMilli()
	k.record, k.position = m, link.Position{}
	k.contact, k.holdUntil = now.Add(-millis(max(wall-m.Contact, 0))), now.Add(millis(min(m.HoldUntil-wall, m.TTLMs+k.opts.ComeBack.Milliseconds())))
}

func sameSource(a, b mirror.Mirror) bool { return a.Link == b.Link && a.Source == b.Source }

// claim makes a namespace without instances a mirror.
func (k *keeper) claim(ctx context.Context, want mirror.Mirror) error {
	if problem := k.obstacle(k.namespace); problem != "" {
		k.log.Error("the link cannot start", "problem", problem)
	}
	for k.obstacle(k.namespace) != "" {
		if !clock.Sleep(ctx, refusedPause) {
			return ctx.Err()
		}
	}
	k.adopt(want)
	return k.save(ctx)
}

func (k *keeper) follow(ctx context.Context, p *link.Peer) (err error) {
	for err == nil {
		err = cmp.Or(k.round(ctx, p), ctx.Err())
	}
	return err
}

// round is one request and the pause after it.
func (k *keeper) round(ctx context.Context, p *link.Peer) error {
	if err := k.giveWay(ctx); err != nil {
		return err
	}
	calm, stop := k.untilPressed(ctx)
	defer stop()
	began, pause := time.Now(), pullEvery
	err := k.pull(ctx, calm, p)
	if failure, is := errors.AsType[*link.Failure](err); is {
		if calm.Err() != nil {
			return nil
		}
		k.failures++
		pause, err = retryPause, nil
		// One dead server must not make a new leader empty the mirror, or call it stale.
		tried := k.failures > 1 && time.Since(k.started) >= 2*link.Hold || time.Since(k.started) >= staleAfter
		if k.failures >= len(p.Servers) || tried && time.Since(k.contact) >= millis(k.record.TTLMs) {
			err = k.age(ctx, failure.Problem)
		}
		if !failure.Unreachable && k.failures%len(p.Servers) == 0 {
			pause = refusedPause
		}
	}
	clock.Sleep(calm, pause-time.Since(began))
	return err
}

// retire empties a mirror that this node's settings lack, or give another source. It only ages until no member wants it: in a
// rolling restart the leader may be the one that is behind.
func (k *keeper) retire(ctx context.Context) error {
	for k.record.Cluster != "" {
		if k.nobodyWants(ctx, k.record) {
			return k.empty(ctx)
		}
		if err := k.age(ctx, "the settings of the leader, "+k.opts.Node.ID()+", lack this mirror: give all members the same links"); err != nil {
			return err
		}
		if !clock.Sleep(ctx, refusedPause) {
			return ctx.Err()
		}
	}
	return nil
}

// age marks a mirror whose source cannot be read as stale, and after its TTL empties it, unless it is kept.
func (k *keeper) age(ctx context.Context, problem string) error {
	const reportEvery = time.Minute // each server fails in its own words
	switch age, r := time.Since(k.contact), &k.record; {
	case age >= millis(r.TTLMs) && r.Cluster != "" && k.keptFor(k.namespace) == 0:
		return k.expire(ctx, problem)
	case age < staleAfter, r.Stale && r.Problem != "" && (r.Problem == problem || time.Since(k.reported) < reportEvery):
		return nil
	}
	k.log.Warn("the mirror is stale", "problem", problem)
	k.record.Stale, k.record.Problem, k.reported = true, problem, time.Now()
	return k.save(ctx)
}

// expire first commits an Index of 0, from which on Apply refuses to keep the mirror. A keep that came before that still counts.
func (k *keeper) expire(ctx context.Context, problem string) error {
	index := k.record.Index
	k.record.Index = 0
	k.record.Stale = true
	k.record.Problem = problem
	if err := k.save(ctx); err != nil {
		return err
	}
	if k.keptFor(k.namespace) > 0 {
		k.record.Index = index
		return k.save(ctx)
	}
	k.log.Error("the mirror is emptied, because its source cannot be read", "problem", problem)
	return k.empty(ctx)
}

// empty clears Cluster last, so that another leader finishes the work.
func (k *keeper) empty(ctx context.Context) error {
	k.position, k.record.Index, k.record.Stale = link.Position{}, 0, true
	b := k.newBatch()
	services, _ := k.opts.State.ServicesAt(k.namespace)
	for _, svc := range services {
		for _, in := range svc.Instances() {
			if err := b.remove(ctx, svc, in); err != nil {
				return err
			}
		}
	}
	k.record.Cluster, k.record.Gaps = "", mirror.Gaps{}
	return b.commit(ctx)
}

func (k *keeper) save(ctx context.Context) error { return k.newBatch().commit(ctx) }

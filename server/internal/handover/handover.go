// Package handover lets a running member pass its clients to the others before it is removed. Afterwards it could only
// refuse them, and a load balancer needs seconds to notice that. It starts no goroutines. See raftnode/DESIGN.md.
package handover

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/roster"
)

// Topic tells the member whose id is the question that it is about to be removed. With the prefix stay, it is not.
const Topic = "hand over"

const stay = "stay "

const (
	// notice is the time that a load balancer gets to drop the member, so that clients which are sent away do not return.
	notice = 2 * time.Second
	// duration is the whole handover. With the removal it should fit into the 10 s for which older releases of `rollcall` wait.
	duration = 5 * time.Second
	// expiry ends a handover that no removal has followed.
	expiry     = 15 * time.Second
	askTimeout = time.Second
)

// Departure is the handover on the member that leaves. It is safe for concurrent use.
type Departure struct {
	began atomic.Pointer[time.Time]
}

// Answer responds to Topic on the member self. Only the member that is meant responds with anything.
func (d *Departure) Answer(self string, question []byte) []byte {
	if string(question) == stay+self {
		d.End()
	}
	if string(question) != self {
		return nil
	}
	d.began.Store(new(time.Now()))
	return question
}

// Announced reports whether the member is about to be removed. It still serves every request.
func (d *Departure) Announced() bool { return d.since(0) }

// SendsAway reports whether the member should now end its clients' connections.
func (d *Departure) SendsAway() bool { return d.since(notice) }

func (d *Departure) since(least time.Duration) bool {
	began := d.began.Load()
	return began != nil && time.Since(*began) >= least && time.Since(*began) < expiry
}

// End forgets the handover after the removal, so that a member that is allowed back serves at once.
func (d *Departure) End() { d.began.Store(nil) }

// Membership shows and changes the members.
type Membership interface {
	View(ctx context.Context) roster.View
	Change(ctx context.Context, c roster.Change) (roster.Plan, error)
}

// Cluster is the part of raftnode.Node that is used here.
type Cluster interface {
	ID() string
	QueryPeers(ctx context.Context, topic string, payload []byte) map[string][]byte
}

// Members is a Membership whose removals begin with a handover.
type Members struct {
	Membership
	Cluster Cluster
	Own     *Departure
}

// Change is that of Membership. A removal that would be refused disturbs no client, and one that has begun is
// finished even if the caller stops waiting.
func (m Members) Change(ctx context.Context, c roster.Change) (roster.Plan, error) {
	if c.Action != roster.Remove || c.DryRun {
		return m.Membership.Change(ctx, c)
	}
	plan, err := m.dryRun(ctx, c)
	if err != nil {
		return plan, err
	}
	if !plan.Member.Condition.Serves() {
		return m.Membership.Change(ctx, c)
	}
	ctx, end := context.WithoutCancel(ctx), time.Now().Add(duration)
	announced := m.tell(ctx, c.ID, c.ID)
	if announced { // a member that was not reached hands nothing over
		time.Sleep(time.Until(end))
	}
	plan, err = m.finish(ctx, c, plan.Member.Record)
	if err != nil && !errors.Is(err, registry.ErrUncertain) {
		m.tell(ctx, c.ID, stay+c.ID)
	}
	return plan, err
}

func (m Members) dryRun(ctx context.Context, c roster.Change) (roster.Plan, error) {
	c.DryRun = true
	return m.Membership.Change(ctx, c)
}

// finish removes a member after its handover, unless it has joined again since that began. A request that was
// repeated after a timeout would otherwise undo the `members allow` that followed the first one.
func (m Members) finish(ctx context.Context, c roster.Change, before roster.Record) (roster.Plan, error) {
	guarded := c
	guarded.Revision = before.Revision
	plan, err := m.Membership.Change(ctx, guarded)
	if !errors.Is(err, registry.ErrGuardFailed) {
		return plan, err
	}
	if plan, err = m.dryRun(ctx, c); err != nil { // also if the guard was the caller's
		return plan, err
	}
	if rejoined(before, plan.Member.Record) {
		return roster.Plan{}, registry.ErrMemberChange.Because(c.ID + " joined again or was promoted during its handover, and stays; repeat the command to remove it")
	}
	guarded.Revision = plan.Member.Revision
	return m.Membership.Change(ctx, guarded)
}

// rejoined reports whether a member has newly become a learner or a voter, other than by a learner's automatic promotion.
func rejoined(before, now roster.Record) bool {
	return now.Since != before.Since && (now.State == roster.Learner || now.State == roster.Voter && before.State != roster.Learner)
}

// tell reports whether the member has begun a handover.
func (m Members) tell(ctx context.Context, id, question string) bool {
	if id == m.Cluster.ID() {
		return len(m.Own.Answer(id, []byte(question))) > 0
	}
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	return len(m.Cluster.QueryPeers(ctx, Topic, []byte(question))[id]) > 0
}

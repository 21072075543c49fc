package maintenance

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/rollcall-io/rollcall/internal/system/clock"
	"github.com/rollcall-io/rollcall/raftnode/member"
)

// Wait bounds the handing over of leadership.
const Wait = 2 * time.Second

// Transfer hands leadership to others, and notices when that never ends: Raft then refuses
// every entry while this node goes on leading, and only a restart helps (hashicorp/raft
// #696). Its methods are safe for concurrent use.
type Transfer struct {
	// Busy, if set before the first use, reports whether entries of this node await their commit.
	Busy func() bool

	local *member.Local
	limit time.Duration
	stuck func(error)

	mu      sync.Mutex
	last    time.Time     // of the newest refusal in a row, zero without one
	refused time.Duration // how long the row has lasted
}

// NewTransfer makes a Transfer. stuck is told when a leader has been refused its entries
// for longer than limit, each time that it is refused another.
func NewTransfer(local *member.Local, limit time.Duration, stuck func(error)) *Transfer {
	return &Transfer{local: local, limit: limit, stuck: stuck}
}

// Hand hands leadership to a voter, to the one that is furthest when to is nil, and waits
// for the end of the attempt in the time of ctx. A node that does not lead has nothing to
// hand over. An error means: still the leader, go on.
func (t *Transfer) Hand(ctx context.Context, to *raft.Server) error {
	r := t.local.Raft()
	if r == nil || !t.local.IsRaftLeader() {
		return nil
	}
	defer t.local.BeginTransfer()()
	t.awaitCommits(ctx)
	// Raft bounds an attempt by the election timeout, but its goroutine may get stuck
	// (hashicorp/raft #696), so its end is not waited for beyond ctx.
	result := make(chan error, 1)
	go func() {
		if to == nil {
			result <- r.LeadershipTransfer().Error()
			return
		}
		result <- r.LeadershipTransferToServer(to.ID, to.Address).Error()
	}()
	select {
	case err := <-result:
		if err != nil {
			return fmt.Errorf("hand leadership over: %w", err)
		}
		return nil
	case <-ctx.Done():
		return fmt.Errorf("hand leadership over: %w", ctx.Err())
	}
}

// commitWait bounds awaitCommits, since a leader may hand over because it cannot commit.
const commitWait = Wait / 4

// awaitCommits lets the entries in flight end. Raft hands over once the successor has them, and then fails those
// that it has not committed yet, although they take effect.
func (t *Transfer) awaitCommits(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, commitWait)
	defer cancel()
	for t.Busy != nil && t.Busy() && ctx.Err() == nil {
		clock.Sleep(ctx, time.Millisecond)
	}
}

// errTransferStuck ends a process whose Raft refuses every entry for good.
var errTransferStuck = errors.New("raft refuses entries because of a leadership transfer that does not end")

// tooLong notes a refusal and tells whether they have lasted too long. A gap between two counts for a
// third of the limit at most: the process may have been paused in a transfer that is about to end.
func (t *Transfer) tooLong(now time.Time) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	if !t.last.IsZero() {
		t.refused += min(now.Sub(t.last), t.limit/3)
	}
	t.last = now
	return t.refused > t.limit
}

// Passed notes that an entry went through, or that leadership changed.
func (t *Transfer) Passed() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.last, t.refused = time.Time{}, 0
}

// TermRefused looks at what kept the first command of a term from the log. A transfer
// that got stuck in an earlier term refuses it in each later one.
func (t *Transfer) TermRefused(err error) {
	if errors.Is(err, raft.ErrLeadershipTransferInProgress) {
		t.Refused()
	}
}

// Refused notes that an entry was refused because a transfer is in progress.
func (t *Transfer) Refused() { t.RefusedAt(time.Now()) }

// RefusedAt is Refused for a refusal of that time.
func (t *Transfer) RefusedAt(now time.Time) {
	if t.tooLong(now) && t.local.IsRaftLeader() {
		t.stuck(errTransferStuck)
	}
}

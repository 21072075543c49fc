package visibility

import (
	"context"
	"sync"
	"time"

	"github.com/hashicorp/raft"
	"google.golang.org/grpc"

	"github.com/rollcall-io/rollcall/internal/codec/peerpb"
	"github.com/rollcall-io/rollcall/raftnode/transport"
)

const (
	// lookPause is how long after a look at the members the next commit causes another.
	lookPause = 200 * time.Millisecond
	// lateTries is how often a member that answers late is asked about one commit, to find
	// out whether it is level. A link that is slow itself is not asked for ever.
	lateTries = 3
	// lineRetry is the pause before a line that broke is opened again.
	lineRetry = 100 * time.Millisecond
)

// Opener opens a stream of commits to a member; a peerpb.PeerClient is one.
type Opener interface {
	Commits(ctx context.Context, opts ...grpc.CallOption) (grpc.BidiStreamingClient[peerpb.CommitNotice, peerpb.CommitAnswer], error)
}

// line is the way to one member. Its fields, save those of its goroutine, are guarded by
// the tracker.
type line struct {
	address raft.ServerAddress
	cancel  context.CancelFunc
	wake    chan struct{} // something newer is committed

	inContact bool   // answers are held until this member has applied them
	applied   uint64 // as far as it told
	late      int    // answers about the newest commit that came too late

	responsive bool // see AwaitResponsive

	votes bool
	trips roundTrips
	asked time.Time // when the notice on its way was sent, else zero
}

func (l *line) wakeUp() {
	select {
	case l.wake <- struct{}{}:
	default:
	}
}

// Begin lets the other members be told of commits until ctx ends. It returns once that is
// so; what it returns waits for the end of its goroutines, after which nobody is held any
// more. There is one leadership at a time.
func (t *Tracker) Begin(ctx context.Context) (wait func()) {
	var group sync.WaitGroup
	t.mu.Lock()
	t.newest, t.looked = transport.EntryID{}, time.Now()
	t.mu.Unlock()
	t.lookAround(ctx, &group, true)
	t.leading.Store(true)
	group.Go(func() { t.follow(ctx, &group) })
	return group.Wait
}

// follow looks at the members again when it is told to, until ctx ends.
func (t *Tracker) follow(ctx context.Context, group *sync.WaitGroup) {
	for ctx.Err() == nil {
		select {
		case <-ctx.Done():
		case <-t.look:
			t.lookAround(ctx, group, false)
		}
	}
	t.leading.Store(false)
	t.mu.Lock()
	clear(t.lines)
	t.settle()
	t.mu.Unlock()
}

// lookAround gives each member a line and ends those of others. At first all are taken to
// be in contact, which costs one wait for each that is not; who comes later must show it.
func (t *Tracker) lookAround(ctx context.Context, group *sync.WaitGroup, first bool) {
	others := make(map[raft.ServerID]raft.Server)
	for _, s := range t.opts.Others() {
		others[s.ID] = s
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	for id, l := range t.lines {
		if others[id].Address != l.address {
			l.cancel()
			delete(t.lines, id)
		}
	}
	for id, s := range others {
		votes := s.Suffrage == raft.Voter
		if l := t.lines[id]; l != nil {
			l.votes = votes
			continue
		}
		own, cancel := context.WithCancel(ctx)
		l := &line{address: s.Address, votes: votes, cancel: cancel, wake: make(chan struct{}, 1), inContact: first, responsive: first}
		t.lines[id] = l
		group.Go(func() { defer cancel(); t.run(own, l) })
	}
	t.settle()
}

// run keeps a line open until ctx ends.
func (t *Tracker) run(ctx context.Context, l *line) {
	for t.next(ctx, l) != (transport.EntryID{}) {
		l.wakeUp() // what was found is for talk
		if client, err := t.opts.Dial(string(l.address)); err == nil {
			t.talk(ctx, client, l)
		}
		t.lost(l)
		select {
		case <-ctx.Done():
		case <-time.After(lineRetry):
		}
	}
}

// talk tells a member of commits until the stream or ctx ends.
func (t *Tracker) talk(ctx context.Context, client Opener, l *line) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	stream, err := client.Commits(ctx)
	if err != nil {
		return
	}
	for {
		e := t.next(ctx, l)
		if e == (transport.EntryID{}) {
			return
		}
		sent := time.Now()
		t.mu.Lock()
		l.asked = sent
		t.mu.Unlock()
		if err := stream.Send(&peerpb.CommitNotice{Last: &peerpb.Entry{Index: e.Index, Term: e.Term}}); err != nil {
			return
		}
		answer, err := stream.Recv()
		if err != nil {
			return
		}
		t.answered(l, e, answer.Applied, time.Since(sent))
	}
}

// next waits until there is something that a member has not told to have applied; the zero
// value when ctx ended.
func (t *Tracker) next(ctx context.Context, l *line) transport.EntryID {
	for ctx.Err() == nil {
		t.mu.Lock()
		e, open := t.newest, t.newest.Index > l.applied || !l.inContact && l.late > 0 && l.late < lateTries
		t.mu.Unlock()
		if open {
			return e
		}
		select {
		case <-ctx.Done():
		case <-l.wake:
		}
	}
	return transport.EntryID{}
}

// answered takes in how far a member has applied, in answer to news of an entry. One that
// was out of contact is level when it had all that it was told of, in time.
func (t *Tracker) answered(l *line, e transport.EntryID, applied uint64, took time.Duration) {
	t.mu.Lock()
	defer t.mu.Unlock()
	l.asked = time.Time{}
	l.trips.add(took)
	t.adapt(time.Now())
	if applied > l.applied {
		l.applied, l.late = applied, 0
	}
	l.responsive = l.responsive || applied >= e.Index && took <= MaxWait
	switch {
	case l.inContact || applied < e.Index:
	case t.inTime(took):
		l.inContact, l.late = true, 0
		t.pend(t.newest.Index, time.Now())
	default:
		l.late++
	}
	t.settle()
}

// lost puts a member out of contact whose line broke.
func (t *Tracker) lost(l *line) {
	t.mu.Lock()
	defer t.mu.Unlock()
	l.asked, l.trips, l.responsive = time.Time{}, roundTrips{}, false
	if l.inContact {
		l.inContact = false
		t.missed.Add(1)
	}
	t.settle()
}

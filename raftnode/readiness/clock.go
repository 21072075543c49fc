package readiness

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/rollcall-io/rollcall/raftnode/internal/clocks"
	"github.com/rollcall-io/rollcall/raftnode/member"
)

// judgeClock makes a node with a wrong clock step back, but only while another voter can serve and lead in its place.
func (t *Tracker) judgeClock() {
	verdict := t.opts.Clock.Compare(t.voters())
	if !verdict.Wrong {
		t.wrongClock.Store(false)
		return
	}
	_, replaceable := t.Writable()
	t.wrongClock.Store(replaceable)
}

func (t *Tracker) voters() (voters clocks.Voters) {
	for _, s := range t.opts.Local.Servers() {
		if s.Suffrage != raft.Voter {
			continue
		}
		voters.Count++
		if s.ID == t.opts.Local.ID() {
			voters.Self = true
			continue
		}
		response, asked := t.LastProgress(member.NodeOf(s.ID))
		if time.Since(asked) >= recent {
			continue
		}
		reading := clocks.Reading{Asked: asked}
		if response.ClockMs != 0 {
			reading.Clock = time.UnixMilli(response.ClockMs)
		}
		voters.Others = append(voters.Others, reading)
	}
	return voters
}

// CheckClock comes before a leader's first entry, because the log's time never goes back. Unless a majority is known to
// agree, it asks the voters that have not responded since the start, for up to a second. It does that only once.
func (t *Tracker) CheckClock(term context.Context) {
	if t.opts.Clock.Compare(t.voters()).Agreed {
		return
	}
	if t.clockChecked.Load() {
		return
	}
	ctx, cancel := context.WithTimeout(term, pollPeer)
	defer cancel()
	var group sync.WaitGroup
	for _, s := range t.opts.Local.Others() {
		response, _ := t.LastProgress(member.NodeOf(s.ID))
		if response != nil || s.Suffrage != raft.Voter {
			continue
		}
		group.Go(func() {
			// A poll alone would fail at once while the connection pauses between two attempts.
			if _, err := t.opts.Peers.Connected(ctx, string(s.Address)); err != nil {
				return
			}
			t.poll(ctx, string(s.Address))
			if t.opts.Clock.Compare(t.voters()).Agreed {
				cancel()
			}
		})
	}
	group.Wait()
	t.clockChecked.Store(term.Err() == nil)
	t.opts.Clock.Compare(t.voters()) // Run may have got a response meanwhile
}

// WrongClock reports whether this node has stepped back because of its clock.
func (t *Tracker) WrongClock() bool { return t.wrongClock.Load() }

func (t *Tracker) describeClock() string {
	ahead := t.opts.Clock.Verdict().Ahead.Round(time.Second)
	direction := "ahead of"
	if ahead < 0 {
		direction = "behind"
	}
	return fmt.Sprintf("node's clock is %v %s those of the majority; correct it, and the node serves again", ahead.Abs(), direction)
}

package failover

import (
	"context"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
)

const timeout = 700 * time.Millisecond

// follower describes what one simulated follower sees of the leader.
type follower struct {
	hears, refused, busy, learner, candidate bool
	lastIndex, term                          uint64
}

type fakeNetwork struct {
	refused   bool
	detectors map[raft.ServerID]*Detector
}

func (n fakeNetwork) Refuses(ctx context.Context, _ raft.Server) bool {
	if !n.refused {
		<-ctx.Done()
	}
	return n.refused
}

func (n fakeNetwork) Ask(ctx context.Context, s raft.Server) ([]byte, error) {
	return n.detectors[s.ID].Answer(ctx, nil)
}

func (f follower) status(silentSince time.Time) Status {
	s := Status{Term: f.term, LastIndex: f.lastIndex, Leader: raft.Server{ID: "leader"}, Contact: silentSince, Busy: f.busy}
	if f.hears {
		s.Contact = time.Now()
	}
	if f.candidate {
		s.State = raft.Candidate
	}
	return s
}

// simulate runs followers a, b, c ... for a virtual duration. It returns who campaigned, in
// order. No election succeeds.
func simulate(followers []follower, duration time.Duration) (campaigns string) {
	var mu sync.Mutex
	began, servers, detectors := time.Now(), []raft.Server{{ID: "leader"}}, map[raft.ServerID]*Detector{}
	for i, f := range followers {
		s := raft.Server{ID: raft.ServerID(rune('a' + i))}
		if f.learner {
			s.Suffrage = raft.Nonvoter
		}
		servers = append(servers, s)
		detectors[s.ID] = New(Options{
			ID: s.ID, ElectionTimeout: timeout, Network: fakeNetwork{f.refused, detectors}, Log: hclog.NewNullLogger(),
			Status:  func() Status { return f.status(began) },
			Servers: func() []raft.Server { return servers },
			Campaign: func(context.Context) bool {
				mu.Lock()
				defer mu.Unlock()
				campaigns += string(s.ID)
				return true
			},
		})
	}
	ctx, cancel := context.WithTimeout(context.Background(), duration)
	defer cancel()
	var group sync.WaitGroup
	for _, d := range detectors {
		group.Go(func() { d.Run(ctx) })
	}
	group.Wait()
	return campaigns
}

func TestDetector(t *testing.T) {
	const soon, long = 250 * time.Millisecond, 10 * time.Second
	refused, hears, silent := follower{refused: true}, follower{hears: true}, follower{}
	for name, c := range map[string]struct {
		followers []follower
		within    time.Duration
		want      string
	}{
		"process killed":              {[]follower{refused, refused}, soon, "a"},
		"longest log campaigns":       {[]follower{refused, {refused: true, lastIndex: 1}}, soon, "b"},
		"candidate cannot campaign":   {[]follower{{refused: true, candidate: true}, refused}, soon, "b"},
		"one attempt each":            {[]follower{refused, refused}, long, "ab"},
		"host dead, before timeout":   {[]follower{silent, silent}, timeout - time.Millisecond, ""},
		"host dead, after timeout":    {[]follower{silent, silent}, timeout + 100*time.Millisecond, "a"},
		"one link rejects":            {[]follower{refused, hears}, long, ""},
		"one link drops":              {[]follower{silent, hears}, long, ""},
		"port refuses, leader speaks": {[]follower{refused, {refused: true, hears: true}}, long, ""},
		"two of five":                 {[]follower{refused, refused, hears, hears}, long, ""},
		"three of five":               {[]follower{hears, refused, refused, refused}, soon, "b"},
		"learner does not count":      {[]follower{{refused: true, learner: true}, refused, hears}, long, ""},
		"slow disk does not count":    {[]follower{refused, {busy: true}}, long, ""},
		"terms differ":                {[]follower{refused, {refused: true, term: 1}}, long, ""},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				if got := simulate(c.followers, c.within); got != c.want {
					t.Errorf("campaigns %q, want %q", got, c.want)
				}
			})
		})
	}
}

// A node with a full disk wins, cannot append and steps down, which Raft counts as contact with a leader.
func TestDetector_AWinnerThatAppendsNothingLetsAnotherTry(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var f follower
		contact := time.Now()
		d := New(Options{ID: "a", ElectionTimeout: timeout, Log: hclog.NewNullLogger(),
			Status:   func() Status { return f.status(contact) },
			Servers:  func() []raft.Server { return []raft.Server{{ID: "a"}} },
			Campaign: func(context.Context) bool { time.Sleep(time.Millisecond); contact = time.Now(); return true },
		})
		time.Sleep(timeout)
		if d.check(t.Context(), time.Now(), time.Hour); d.report().Eligible {
			t.Error("it would campaign again")
		}
		if f.lastIndex++; !d.report().Eligible {
			t.Error("it would not campaign after a leader has appended")
		}
	})
}

func TestDetector_OwnPauseIsNotSilence(t *testing.T) {
	d := New(Options{ElectionTimeout: timeout, Status: func() Status {
		return follower{candidate: true}.status(time.Now().Add(-time.Hour))
	}})
	for awake, want := range map[time.Duration]bool{0: false, timeout: true} {
		d.check(t.Context(), time.Now(), awake)
		if got := d.report().Lost; got != want {
			t.Errorf("awake for %v: lost = %v, want %v", awake, got, want)
		}
	}
}

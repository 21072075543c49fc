package readiness

import (
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/codec/peerpb"
)

// second is one second as a node sees it. A peer responds with its applied index unless that is 0.
type second struct {
	follows, peerHasLeader bool
	applied, peerApplied   uint64
}

func times(n int, s second) (all []second) {
	for range n {
		all = append(all, s)
	}
	return all
}

// play returns the verdict after each second. A node that follows talks to the leader.
func play(seconds []second) (behind []bool) {
	var p progress
	for i, s := range seconds {
		now := time.Unix(int64(1000+i), 0)
		if s.peerApplied > 0 {
			answer := &peerpb.ProgressResponse{Node: "peer", Applied: s.peerApplied, Leads: s.follows}
			if s.peerHasLeader {
				answer.Leader = &peerpb.Hint{Id: "leader"}
			}
			p.word(answer, now)
		}
		p.look(s.applied, true)
		p.judge(sight{now: now, applied: s.applied, follows: s.follows, lag: now.Sub(p.current)}, minDoubt)
		behind = append(behind, p.behind.Load())
	}
	return behind
}

func TestJudge(t *testing.T) {
	well, cutFromLeader := second{true, true, 5, 5}, second{false, true, 5, 5}
	silence, leaderless := second{false, false, 5, 0}, second{false, false, 5, 5}
	stuck := second{true, true, 5, 6}
	var trailing []second
	for i := range uint64(60) {
		trailing = append(trailing, second{true, true, 5 + i, 6 + i})
	}
	for _, row := range []struct {
		name        string
		phases      [][]second
		ever, atEnd bool
	}{
		{"the peer names a dead leader, then dies too", [][]second{times(2, cutFromLeader), times(30, silence)}, false, false},
		{"nobody has a leader", [][]second{times(2, cutFromLeader), times(30, leaderless)}, false, false},
		{"the first entry of a leader after an outage", [][]second{times(30, leaderless), {stuck, {true, true, 6, 6}}}, false, false},
		{"always one entry behind", [][]second{trailing}, false, false},
		{"heartbeats without entries", [][]second{times(15, stuck)}, true, true},
		{"entries again", [][]second{times(15, stuck), {{true, true, 6, 6}}}, true, false},
		{"the others have a leader, then silence", [][]second{times(4, cutFromLeader), times(30, silence)}, true, true},
		{"the others lose their leader too", [][]second{times(4, cutFromLeader), {leaderless}}, true, false},
		{"they lose it after more writes", [][]second{times(4, cutFromLeader), times(9, second{false, false, 5, 9})}, true, true},
	} {
		seconds := []second{well}
		for _, phase := range row.phases {
			seconds = append(seconds, phase...)
		}
		verdicts, ever := play(seconds), false
		for _, behind := range verdicts {
			ever = ever || behind
		}
		if atEnd := verdicts[len(verdicts)-1]; ever != row.ever || atEnd != row.atEnd {
			t.Errorf("%s: left behind at some time %v, at the end %v; want %v, %v", row.name, ever, atEnd, row.ever, row.atEnd)
		}
	}
}

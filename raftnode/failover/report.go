package failover

import (
	"context"
	"encoding/json"
	"slices"
	"sync"

	"github.com/hashicorp/raft"
)

// Topic is the peer query that Detector.Answer serves.
const Topic = "failover"

// report is one voter's opinion of the leader.
type report struct {
	ID        raft.ServerID `json:"id"`
	Term      uint64        `json:"term"`
	LastIndex uint64        `json:"lastIndex"`
	// Lost says that this voter considers the leader dead.
	Lost bool `json:"lost"`
	// Eligible says that this voter starts an election if it is chosen.
	Eligible bool `json:"eligible"`
	// Campaigning says that it has just started one.
	Campaigning bool `json:"campaigning"`
}

// chosen reports whether self should start an election: a majority of the voters has lost
// the leader of its term, and self is the best candidate among them. Voters that see the
// same reports choose the same candidate, which avoids split votes.
func chosen(self report, others []report, voters int) bool {
	if !self.Lost || !self.Eligible {
		return false
	}
	lost := 1
	for _, other := range others {
		if other.Campaigning || other.Term > self.Term {
			return false
		}
		if !other.Lost || other.Term < self.Term {
			continue
		}
		if other.Eligible && other.outranks(self) {
			return false
		}
		lost++
	}
	return lost > voters/2
}

// outranks prefers the longer log, because Raft denies votes to a shorter one.
func (r report) outranks(other report) bool {
	if r.LastIndex != other.LastIndex {
		return r.LastIndex > other.LastIndex
	}
	return r.ID < other.ID
}

// Answer returns this node's encoded report for another detector. It does not block.
func (d *Detector) Answer(context.Context, []byte) ([]byte, error) {
	return json.Marshal(d.report())
}

// poll collects the reports of the voters other than this node and the leader. It leaves
// out a voter that is down, slow or of a version without the topic.
func (d *Detector) poll(ctx context.Context, voters []raft.Server, leader raft.ServerID) []report {
	ctx, cancel := context.WithTimeout(ctx, d.suspectAfter)
	defer cancel()
	reports := make([]report, len(voters))
	var group sync.WaitGroup
	for i, voter := range voters {
		if voter.ID == d.opts.ID || voter.ID == leader {
			continue
		}
		group.Go(func() {
			var r report
			answer, err := d.opts.Network.Ask(ctx, voter)
			if err == nil && json.Unmarshal(answer, &r) == nil && r.ID == voter.ID {
				reports[i] = r
			}
		})
	}
	group.Wait()
	return slices.DeleteFunc(reports, func(r report) bool { return r.ID == "" })
}

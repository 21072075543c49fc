package pastindex

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/hashicorp/raft"

	"github.com/rollcall-io/rollcall/internal/system/clock"
	"github.com/rollcall-io/rollcall/raftnode/member"
)

// Topic is that of the question between members. It holds an age in nanoseconds and its answer an index, both in decimal.
const Topic = "past-index"

// askFor bounds the wait for a member that does not respond.
const askFor = 600 * time.Millisecond

// askAgain is the pause between questions. Just after a network fault they fail at once, until each member is redialed.
const askAgain = 25 * time.Millisecond

// Answer responds to a question of Topic. The time that this took to arrive can only raise the index.
func (h *History) Answer(_ context.Context, question []byte) ([]byte, error) {
	age, err := strconv.ParseUint(string(question), 10, 63)
	if err != nil {
		return nil, fmt.Errorf("read the age: %w", err)
	}
	return strconv.AppendUint(nil, h.Before(time.Duration(age)), 10), nil
}

// AskPeers puts a question to the other members, and returns the answers by node id.
type AskPeers func(ctx context.Context, topic string, question []byte) map[string][]byte

// Find is the lowest index of Raft that a majority's logs had not passed at a moment, if a majority remembers that.
func (h *History) Find(ctx context.Context, moment time.Time, self raft.ServerID, members []raft.Server, ask AskPeers) (index uint64, found bool) {
	ctx, cancel := context.WithTimeout(ctx, askFor)
	defer cancel()
	voters := slices.DeleteFunc(slices.Clone(members), func(m raft.Server) bool { return m.Suffrage != raft.Voter })
	majority := len(voters)/2 + 1
	for {
		answers := ask(ctx, Topic, strconv.AppendInt(nil, int64(time.Since(moment)), 10))
		ends := h.ends(moment, self, voters, answers)
		if len(ends) >= majority {
			return ends[majority-1], true
		}
		if len(answers) >= len(members)-1 || !clock.Sleep(ctx, askAgain) {
			return 0, false
		}
	}
}

// ends are those of the logs of the voters that remember the moment, in order.
func (h *History) ends(moment time.Time, self raft.ServerID, voters []raft.Server, answers map[string][]byte) (ends []uint64) {
	for _, m := range voters {
		end, _ := strconv.ParseUint(string(answers[member.NodeOf(m.ID)]), 10, 64) // 0 without an answer
		if m.ID == self {
			end = h.Before(time.Since(moment))
		}
		if end != 0 {
			ends = append(ends, end)
		}
	}
	slices.Sort(ends)
	return ends
}

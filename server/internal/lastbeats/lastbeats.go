// Package lastbeats tells when instances last beat. The leader alone knows; another node asks
// the members, of which the leader answers. Nothing here is replicated. The package starts no
// goroutines.
package lastbeats

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/gather"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// Topic is what nodes ask each other under.
const Topic = "last beats"

const (
	// patience bounds how long the members are asked: without an answer nothing is told.
	patience = 500 * time.Millisecond
	// atOnce is how many leases one question names.
	atOnce = 2000
)

// Source tells when instances last beat. Its fields are set once; its methods are safe for
// concurrent use.
type Source struct {
	// Ages are how long ago leases were renewed, below 0 for those that are not in force;
	// leads is false on a node that does not know.
	Ages func(refs []registry.LeaseRef) (ages []time.Duration, leads bool)
	// Ask puts a question to all other members and returns the answers of those that know
	// the topic, when ctx ends at the latest.
	Ask func(ctx context.Context, topic string, question []byte) map[string][]byte
	// Now is the wall clock.
	Now func() time.Time
}

// question and reply are what nodes send each other. Ages are in milliseconds, in the order
// of the question, -1 for a lease that is not in force; nil from a node that does not lead.
type question struct {
	Leases [][3]uint64 `json:"leases"` // number, and index and sequence of the grant
}

type reply struct {
	Ages []int64 `json:"ages"`
}

// Of are the times at which leases were last renewed, in milliseconds since 1970; 0 for a
// lease that is not in force, and for all when the leader cannot be asked. It waits for
// other nodes, half a second for each two thousand leases at most.
func (s Source) Of(ctx context.Context, refs []registry.LeaseRef) []int64 {
	times := make([]int64, 0, len(refs))
	for part := range slices.Chunk(refs, atOnce) {
		ages, leads := s.Ages(part)
		if !leads {
			ages = s.asked(ctx, part)
		}
		now := s.Now()
		for i := range part {
			at := int64(0)
			if i < len(ages) && ages[i] >= 0 {
				at = now.Add(-ages[i]).UnixMilli()
			}
			times = append(times, at)
		}
	}
	return times
}

// asked are the leader's ages, nil when it did not answer.
func (s Source) asked(ctx context.Context, refs []registry.LeaseRef) []time.Duration {
	q := question{Leases: make([][3]uint64, 0, len(refs))}
	for _, r := range refs {
		q.Leases = append(q.Leases, [3]uint64{uint64(r.Number), r.Grant.Index, uint64(r.Grant.Seq)})
	}
	for _, r := range gather.Others[reply](ctx, s.Ask, Topic, q, patience) {
		if len(r.Ages) != len(refs) {
			continue
		}
		ages := make([]time.Duration, 0, len(refs))
		for _, ms := range r.Ages {
			ages = append(ages, time.Duration(ms)*time.Millisecond)
		}
		return ages
	}
	return nil
}

// Answer answers another node's question. It fails for one that cannot be read.
func (s Source) Answer(_ context.Context, text []byte) ([]byte, error) {
	return gather.AnswerOrFail(text, "question about last beats", s.respond)
}

func (s Source) respond(q question) (r reply, err error) {
	if len(q.Leases) > atOnce {
		return r, fmt.Errorf("question about last beats: %d leases, the limit is %d", len(q.Leases), atOnce)
	}
	refs := make([]registry.LeaseRef, 0, len(q.Leases))
	for _, l := range q.Leases {
		refs = append(refs, registry.LeaseRef{Number: uint32(l[0]), Grant: registry.Position{Index: l[1], Seq: uint32(l[2])}})
	}
	if ages, leads := s.Ages(refs); leads {
		r.Ages = make([]int64, 0, len(ages))
		for _, age := range ages {
			ms := int64(-1)
			if age >= 0 {
				ms = age.Milliseconds()
			}
			r.Ages = append(r.Ages, ms)
		}
	}
	return r, nil
}

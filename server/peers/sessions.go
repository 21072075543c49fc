// Package peers is what health's parts say to those of other nodes, put into the generic
// questions of raftnode: its topics, its form and who is asked.
//
// It starts no goroutine.
package peers

import (
	"context"
	"fmt"
	"math"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/rollcall-io/rollcall/internal/codec/peerpb"
	"github.com/rollcall-io/rollcall/registry/liveness"
)

// The topics under which nodes speak of sessions.
const (
	// TopicRenewSessions is a peerpb.SessionRenewal to the leader.
	TopicRenewSessions = "sessions.renew"
	// TopicLeader asks which leader a node follows; the answer is its id, empty when it knows
	// none.
	TopicLeader = "leader"
)

// Raft is what is needed of raftnode.Node.
type Raft interface {
	ID() string
	Leader() (id string, term uint64, self bool)
	QueryLeader(ctx context.Context, topic string, question []byte) ([]byte, error)
	QueryPeers(ctx context.Context, topic string, question []byte) map[string][]byte
}

// Sessions carries the renewals of sessions.
type Sessions struct{ Raft Raft }

// RenewSessions passes a renewal to the leader. It blocks until the answer is there or ctx
// ends. Errors are those of raftnode's QueryLeader, and ErrInvalid for what cannot be read.
func (s Sessions) RenewSessions(ctx context.Context, r liveness.SessionRenewal) (liveness.SessionRenewalAnswer, error) {
	question, err := encodeRenewal(r)
	if err != nil {
		return liveness.SessionRenewalAnswer{}, err
	}
	answer, err := s.Raft.QueryLeader(ctx, TopicRenewSessions, question)
	if err != nil {
		return liveness.SessionRenewalAnswer{}, err
	}
	return decodeAnswer(answer)
}

// LeaderKnown tells whether one of the other nodes follows a leader that is not this node. It
// blocks until all have answered or ctx ends.
func (s Sessions) LeaderKnown(ctx context.Context) bool {
	for _, leader := range s.Raft.QueryPeers(ctx, TopicLeader, nil) {
		if len(leader) > 0 && string(leader) != s.Raft.ID() {
			return true
		}
	}
	return false
}

// AnswerLeader is the answer to TopicLeader.
func AnswerLeader(raft Raft) ([]byte, error) {
	id, _, _ := raft.Leader()
	return []byte(id), nil
}

// AnswerRenewal makes the answer to TopicRenewSessions of the leader's own.
func AnswerRenewal(
	handle func(liveness.SessionRenewal) (liveness.SessionRenewalAnswer, error),
) func(context.Context, []byte) ([]byte, error) {
	return func(_ context.Context, question []byte) ([]byte, error) {
		r, err := decodeRenewal(question)
		if err != nil {
			return nil, err
		}
		a, err := handle(r)
		if err != nil {
			return nil, err
		}
		return encodeAnswer(a)
	}
}

func encodeRenewal(r liveness.SessionRenewal) ([]byte, error) {
	b, err := proto.Marshal(&peerpb.SessionRenewal{Node: r.Node, Epoch: r.Epoch, Exceptions: r.Exceptions, HoldsBack: r.HoldsBack})
	if err != nil {
		return nil, fmt.Errorf("encode renewal of sessions: %w", err)
	}
	return b, nil
}

func decodeRenewal(b []byte) (liveness.SessionRenewal, error) {
	var m peerpb.SessionRenewal
	if err := proto.Unmarshal(b, &m); err != nil {
		return liveness.SessionRenewal{}, fmt.Errorf("decode renewal of sessions: %w", err)
	}
	if n := len(m.Exceptions); n > liveness.MaxSessionExceptions {
		return liveness.SessionRenewal{}, fmt.Errorf("renewal of sessions excepts %d, at most %d may be", n, liveness.MaxSessionExceptions)
	}
	return liveness.SessionRenewal{Node: m.Node, Epoch: m.Epoch, Exceptions: m.Exceptions, HoldsBack: m.HoldsBack}, nil
}

func encodeAnswer(a liveness.SessionRenewalAnswer) ([]byte, error) {
	m := &peerpb.SessionRenewalAnswer{Term: a.Term, Postpones: a.Postpones}
	for _, s := range a.Silent {
		m.Node, m.Epoch = append(m.Node, s.Node), append(m.Epoch, s.Epoch)
		m.AgeMs, m.GraceUsedMs = append(m.AgeMs, millis(s.Age)), append(m.GraceUsedMs, millis(s.GraceUsed))
	}
	b, err := proto.Marshal(m)
	if err != nil {
		return nil, fmt.Errorf("encode answer to a renewal of sessions: %w", err)
	}
	return b, nil
}

// decodeAnswer refuses columns of different length and lists that are too long.
func decodeAnswer(b []byte) (liveness.SessionRenewalAnswer, error) {
	var m peerpb.SessionRenewalAnswer
	if err := proto.Unmarshal(b, &m); err != nil {
		return liveness.SessionRenewalAnswer{}, fmt.Errorf("decode answer to a renewal of sessions: %w", err)
	}
	n := len(m.Node)
	if n > liveness.MaxSilentNodes || len(m.Epoch) != n || len(m.AgeMs) != n || len(m.GraceUsedMs) != n {
		return liveness.SessionRenewalAnswer{}, fmt.Errorf("answer to a renewal of sessions: columns of %d, %d, %d and %d, at most %d",
			n, len(m.Epoch), len(m.AgeMs), len(m.GraceUsedMs), liveness.MaxSilentNodes)
	}
	a := liveness.SessionRenewalAnswer{Term: m.Term, Postpones: m.Postpones}
	for i, node := range m.Node {
		a.Silent = append(a.Silent, liveness.SilentNode{
			Node: node, Epoch: m.Epoch[i],
			Age: time.Duration(m.AgeMs[i]) * time.Millisecond, GraceUsed: time.Duration(m.GraceUsedMs[i]) * time.Millisecond,
		})
	}
	return a, nil
}

func millis(d time.Duration) uint32 {
	return uint32(min(max(d.Milliseconds(), 0), math.MaxUint32))
}

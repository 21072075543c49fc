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
	"github.com/rollcall-io/rollcall/internal/registry/liveness"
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
	m := &peerpb.SessionRenewal{
		Node: r.Node, Epoch: r.Epoch, Exceptions: r.Exceptions, HoldsBack: r.HoldsBack,
		Notes: silentColumns(r.Notes.Term, r.Notes.Returning, r.Notes.Silent), NotesAgeMs: millis(r.Notes.Age),
	}
	for _, age := range r.ExceptionAges {
		m.ExceptionAgeMs = append(m.ExceptionAgeMs, millis(age))
	}
	b, err := proto.Marshal(m)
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
	if n := len(m.ExceptionAgeMs); n != 0 && n != len(m.Exceptions) {
		return liveness.SessionRenewal{}, fmt.Errorf("renewal of sessions has %d ages for %d exceptions", n, len(m.Exceptions))
	}
	silent, err := silentRows(m.Notes)
	if err != nil {
		return liveness.SessionRenewal{}, fmt.Errorf("notes in a renewal of sessions: %w", err)
	}
	r := liveness.SessionRenewal{
		Node: m.Node, Epoch: m.Epoch, Exceptions: m.Exceptions, HoldsBack: m.HoldsBack,
		Notes: liveness.SessionNotes{Term: m.Notes.GetTerm(), Age: fromMillis(m.NotesAgeMs), Silent: silent, Returning: fromMillis(m.Notes.GetReturningMs())},
	}
	for _, age := range m.ExceptionAgeMs {
		r.ExceptionAges = append(r.ExceptionAges, fromMillis(age))
	}
	return r, nil
}

func encodeAnswer(a liveness.SessionRenewalAnswer) ([]byte, error) {
	m := silentColumns(a.Term, a.Returning, a.Silent)
	m.Postpones = a.Postpones
	b, err := proto.Marshal(m)
	if err != nil {
		return nil, fmt.Errorf("encode answer to a renewal of sessions: %w", err)
	}
	return b, nil
}

func decodeAnswer(b []byte) (liveness.SessionRenewalAnswer, error) {
	var m peerpb.SessionRenewalAnswer
	if err := proto.Unmarshal(b, &m); err != nil {
		return liveness.SessionRenewalAnswer{}, fmt.Errorf("decode answer to a renewal of sessions: %w", err)
	}
	silent, err := silentRows(&m)
	if err != nil {
		return liveness.SessionRenewalAnswer{}, fmt.Errorf("answer to a renewal of sessions: %w", err)
	}
	return liveness.SessionRenewalAnswer{Term: m.Term, Silent: silent, Postpones: m.Postpones, Returning: fromMillis(m.ReturningMs)}, nil
}

func silentColumns(term uint64, returning time.Duration, list []liveness.SilentNode) *peerpb.SessionRenewalAnswer {
	m := &peerpb.SessionRenewalAnswer{Term: term, ReturningMs: millis(returning)}
	for _, s := range list {
		m.Node, m.Epoch = append(m.Node, s.Node), append(m.Epoch, s.Epoch)
		m.AgeMs, m.GraceUsedMs = append(m.AgeMs, millis(s.Age)), append(m.GraceUsedMs, millis(s.GraceUsed))
	}
	return m
}

// silentRows refuses columns of different length and lists that are too long.
func silentRows(m *peerpb.SessionRenewalAnswer) (list []liveness.SilentNode, err error) {
	if m == nil {
		return nil, nil
	}
	n := len(m.Node)
	if n > liveness.MaxSilentNodes || len(m.Epoch) != n || len(m.AgeMs) != n || len(m.GraceUsedMs) != n {
		return nil, fmt.Errorf("columns of %d, %d, %d and %d, at most %d", n, len(m.Epoch), len(m.AgeMs), len(m.GraceUsedMs), liveness.MaxSilentNodes)
	}
	for i, node := range m.Node {
		list = append(list, liveness.SilentNode{Node: node, Epoch: m.Epoch[i], Age: fromMillis(m.AgeMs[i]), GraceUsed: fromMillis(m.GraceUsedMs[i])})
	}
	return list, nil
}

func fromMillis(ms uint32) time.Duration { return time.Duration(ms) * time.Millisecond }

func millis(d time.Duration) uint32 {
	return uint32(min(max(d.Milliseconds(), 0), math.MaxUint32))
}

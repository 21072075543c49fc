package peers

import (
	"context"
	"errors"
	"reflect"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/rollcall-io/rollcall/internal/codec/peerpb"
	"github.com/rollcall-io/rollcall/internal/registry/liveness"
)

// wire is a Raft whose leader and others are functions.
type wire struct {
	leader func(context.Context, []byte) ([]byte, error)
	others map[string][]byte
}

func (w wire) ID() string                     { return "n1" }
func (w wire) Leader() (string, uint64, bool) { return "n2", 7, false }
func (w wire) QueryLeader(ctx context.Context, topic string, question []byte) ([]byte, error) {
	if topic != TopicRenewSessions {
		return nil, errors.New("unknown topic")
	}
	return w.leader(ctx, question)
}
func (w wire) QueryPeers(context.Context, string, []byte) map[string][]byte { return w.others }

func TestSessions_RenewalThereAndBack(t *testing.T) {
	want := liveness.SessionRenewal{Node: "n1", Epoch: 1 << 41, Exceptions: []string{"a", "b"}}
	answer := liveness.SessionRenewalAnswer{Term: 7, Returning: time.Minute, Silent: []liveness.SilentNode{
		{Node: "n3", Epoch: 5, Age: 4500 * time.Millisecond, GraceUsed: 200 * time.Millisecond}, {Node: "n4", Epoch: 6, Age: time.Second},
	}}
	want.ExceptionAges, want.Notes = []time.Duration{0, time.Minute}, liveness.SessionNotes{Term: 6, Age: time.Second, Silent: answer.Silent[:1], Returning: 2 * time.Second}
	s := Sessions{wire{leader: AnswerRenewal(func(got liveness.SessionRenewal) (liveness.SessionRenewalAnswer, error) {
		if !reflect.DeepEqual(got, want) {
			t.Errorf("the leader read %+v, want %+v", got, want)
		}
		return answer, nil
	})}}
	got, err := s.RenewSessions(t.Context(), want)
	if err != nil || !reflect.DeepEqual(got, answer) {
		t.Errorf("answer %+v, %v, want %+v", got, err, answer)
	}
}

func TestSessions_WhatCannotBeRightIsRefused(t *testing.T) {
	mustMarshal := func(m proto.Message) []byte {
		b, err := proto.Marshal(m)
		if err != nil {
			t.Fatal(err)
		}
		return b
	}
	for name, question := range map[string][]byte{
		"decode": {0xff}, "excepts 10001": mustMarshal(&peerpb.SessionRenewal{Exceptions: make([]string, liveness.MaxSessionExceptions+1)}),
		"1 ages for 0": mustMarshal(&peerpb.SessionRenewal{ExceptionAgeMs: []uint32{1}}),
		"columns":      mustMarshal(&peerpb.SessionRenewal{Notes: &peerpb.SessionRenewalAnswer{Node: []string{"n"}}}),
	} {
		answer := AnswerRenewal(func(liveness.SessionRenewal) (liveness.SessionRenewalAnswer, error) { panic("taken") })
		if _, err := answer(t.Context(), question); err == nil || !strings.Contains(err.Error(), name) {
			t.Errorf("question: %v, want %q", err, name)
		}
	}
	for name, answer := range map[string][]byte{
		"decode":  {0xff},
		"columns": mustMarshal(&peerpb.SessionRenewalAnswer{Node: []string{"n"}, Epoch: []uint64{1}, AgeMs: []uint32{1}}),
		"257":     mustMarshal(&peerpb.SessionRenewalAnswer{Node: make([]string, liveness.MaxSilentNodes+1)}),
	} {
		s := Sessions{wire{leader: func(context.Context, []byte) ([]byte, error) { return answer, nil }}}
		if _, err := s.RenewSessions(t.Context(), liveness.SessionRenewal{}); err == nil || !strings.Contains(err.Error(), name) {
			t.Errorf("answer: %v, want %q", err, name)
		}
	}
}

func TestSessions_RenewalOfAnOlderVersionHasNoAges(t *testing.T) {
	question, _ := proto.Marshal(&peerpb.SessionRenewal{Node: "n1", Epoch: 1, Exceptions: []string{"a"}})
	got, err := decodeRenewal(question)
	if want := (liveness.SessionRenewal{Node: "n1", Epoch: 1, Exceptions: []string{"a"}}); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("read %+v, %v", got, err)
	}
}

func TestSessions_LeaderKnown(t *testing.T) {
	for _, row := range []struct {
		others map[string][]byte
		want   bool
	}{
		{nil, false},
		{map[string][]byte{"n2": nil, "n3": {}}, false},
		{map[string][]byte{"n2": []byte("n1")}, false}, // it follows this node
		{map[string][]byte{"n2": nil, "n3": []byte("n2")}, true},
	} {
		if got := (Sessions{wire{others: row.others}}).LeaderKnown(t.Context()); got != row.want {
			t.Errorf("others %q: %v", row.others, got)
		}
	}
	if id, err := AnswerLeader(wire{}); err != nil || string(id) != "n2" {
		t.Errorf("follows %q, %v", id, err)
	}
}

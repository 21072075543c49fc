package gather

import (
	"context"
	"slices"
	"time"
)

// askTimeout bounds the wait for other members.
const askTimeout = time.Second

// Topic is one kind of question. Its methods are safe for concurrent use.
type Topic[Q, A any] struct {
	Name string
	// Local is this node's answer. It must not block.
	Local func(Q) A
	// Ask returns the answers of the other members by id, when ctx ends at the latest.
	Ask func(ctx context.Context, topic string, question []byte) map[string][]byte
}

// All returns this node's answer, then those of the members that answer within a second.
func (t Topic[Q, A]) All(ctx context.Context, q Q) []A {
	answers, _ := t.From(ctx, q, nil)
	return answers
}

// From returns the same answers, and those of the expected members that gave no readable one.
func (t Topic[Q, A]) From(ctx context.Context, q Q, expected []string) (answers []A, unanswered []string) {
	answers, unanswered = []A{t.Local(q)}, slices.Clone(expected)
	for id, answer := range Others[A](ctx, t.Ask, t.Name, q, askTimeout) {
		answers = append(answers, answer)
		unanswered = slices.DeleteFunc(unanswered, func(other string) bool { return other == id })
	}
	return answers, unanswered
}

// Answer answers another member's question. It fails for one that cannot be read.
func (t Topic[Q, A]) Answer(_ context.Context, question []byte) ([]byte, error) {
	return Answer(question, "question about "+t.Name, t.Local)
}

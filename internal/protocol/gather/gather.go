// Package gather puts a question to the other members or to the leader, and answers theirs, both as JSON.
package gather

import (
	"context"
	"encoding/json"
	"fmt"
	"time"
)

// Others sends q through ask, which is as raftnode.Node.QueryPeers, and returns by member the responses that
// arrive within the timeout and can be decoded.
func Others[A any](
	ctx context.Context, ask func(context.Context, string, []byte) map[string][]byte, topic string, q any, timeout time.Duration,
) map[string]A {
	responses := map[string]A{}
	query, err := encode(q)
	if err != nil {
		return responses
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	for id, text := range ask(ctx, topic, query) {
		var response A
		if json.Unmarshal(text, &response) == nil {
			responses[id] = response
		}
	}
	return responses
}

// Leader sends q through ask, which is as raftnode.Node.QueryLeader, and blocks until ctx ends at the latest.
// It returns the error of ask or of the decoder as it is.
func Leader[A any](ctx context.Context, ask func(context.Context, string, []byte) ([]byte, error), topic string, q any) (A, error) {
	var none, response A
	query, err := encode(q)
	if err != nil {
		return none, err
	}
	text, err := ask(ctx, topic, query)
	if err != nil {
		return none, err
	}
	if err := json.Unmarshal(text, &response); err != nil {
		return none, err
	}
	return response, nil
}

// Raw is a question that is sent without JSON encoding, for topics whose released form is a plain name or is empty.
type Raw string

func encode(q any) ([]byte, error) {
	if raw, isRaw := q.(Raw); isRaw {
		return []byte(raw), nil
	}
	return json.Marshal(q)
}

// Answer decodes a question and encodes the response. The error for a question that cannot be read begins with label.
func Answer[Q, A any](question []byte, label string, respond func(Q) A) ([]byte, error) {
	return AnswerOrFail(question, label, func(q Q) (A, error) { return respond(q), nil })
}

// AnswerOrFail is Answer for a response that can fail. That error is returned as it is.
func AnswerOrFail[Q, A any](question []byte, label string, respond func(Q) (A, error)) ([]byte, error) {
	var q Q
	if err := json.Unmarshal(question, &q); err != nil {
		return nil, fmt.Errorf("%s: %w", label, err)
	}
	response, err := respond(q)
	if err != nil {
		return nil, err
	}
	return json.Marshal(response)
}

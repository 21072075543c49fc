package proofs

import (
	"context"
	"fmt"
	"reflect"
	"slices"
	"testing"

	"github.com/rollcall-io/rollcall/test/compat/agent"
)

// aiCardURL is in each released card. Consumers get it only while the agent has no endpoint.
const aiCardURL = "http://127.0.0.1:1/released"

// expected is what each query must return: the latest version of each name, and by its number a later version that
// was not made the latest.
func (s *aiStage) expected() map[agent.Entry]agent.Found {
	all := make(map[agent.Entry]agent.Found)
	for _, r := range s.replicas {
		query := agent.Entry{Kind: r.Kind, Name: r.Name}
		if latest, known := all[query]; known && r.program.neverLatest && latest.Version != r.Version {
			query = r.Entry
		}
		all[query] = agent.Found{Version: r.Version, Tools: []string{"greet"}, URLs: s.urls(r.Entry)}
	}
	return all
}

func (s *aiStage) urls(e agent.Entry) (urls []string) {
	for _, r := range s.replicas {
		if r.Entry == e && !r.killed {
			urls = append(urls, "http://"+aiAddress(r.host)+"/"+r.Kind)
		}
	}
	if urls == nil && e.Kind == aiA2A {
		return []string{aiCardURL}
	}
	slices.Sort(urls)
	return urls
}

// aiGetter is a consumer's Query or Held.
type aiGetter func(context.Context, agent.Entry) (agent.Found, error)

// verify compares what a program's consumer gets with what is expected.
func (s *aiStage) verify(ctx context.Context, p *aiProgram, get aiGetter) error {
	for query, want := range s.expected() {
		beyondLatest := p.polls && query.Version != ""
		if beyondLatest || !slices.Contains(p.finds, query.Kind) {
			continue
		}
		got, err := get(ctx, query)
		if err != nil {
			return err
		}
		if len(got.URLs) == 0 {
			got.URLs = nil
		}
		if !reflect.DeepEqual(got, want) {
			return fmt.Errorf("%s has %v for %v, want %v", p.name, got, query, want)
		}
	}
	return nil
}

// allFind waits until every consumer holds what is expected, each in a subtest.
func (s *aiStage) allFind(ctx context.Context, t *testing.T) {
	consumers := slices.DeleteFunc(s.names(), func(name string) bool { return s.program(name).consumer == nil })
	eachSDK(t, consumers, func(t *testing.T, name string) {
		p := s.program(name)
		aiEventually(t, func() error { return s.verify(ctx, p, p.consumer.Query) })
		if !s.onlyQueries {
			aiEventually(t, func() error { return s.verify(ctx, p, p.consumer.Held) })
		}
	})
}

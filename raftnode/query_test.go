package raftnode

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"
)

func TestQueryPeers_EveryOtherMemberThatKnowsAnswers(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := startCluster(t, 3, func(i int, o *Options) {
			o.QueryHandlers = map[string]QueryHandler{
				"names": func(_ context.Context, q []byte) ([]byte, error) { return fmt.Appendf(nil, "%s%d", q, i), nil },
				"fails": func(context.Context, []byte) ([]byte, error) { return nil, errors.New("no answer") },
			}
			if i == 2 {
				o.QueryHandlers["hangs"] = func(ctx context.Context, _ []byte) ([]byte, error) { <-ctx.Done(); return nil, ctx.Err() }
			}
		})
		ctx, cancel := context.WithTimeout(t.Context(), wait.Patience)
		defer cancel()
		var answers map[string][]byte
		wait.Until(t, "two answers", func() bool { // a connection may still be in its backoff
			answers = c.nodes[0].QueryPeers(ctx, "names", []byte("node "))
			return len(answers) == 2
		})
		if string(answers[c.nodes[1].ID()]) != "node 1" || string(answers[c.nodes[2].ID()]) != "node 2" {
			t.Errorf("%q", answers)
		}
		for _, topic := range []string{"fails", "unknown"} {
			if answers := c.nodes[0].QueryPeers(ctx, topic, nil); len(answers) != 0 {
				t.Errorf("%s: %q", topic, answers)
			}
		}
		short, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
		defer cancel()
		if answers := c.nodes[0].QueryPeers(short, "hangs", nil); len(answers) != 0 {
			t.Errorf("%q", answers)
		}
		c.stop(1)
		if answers := c.nodes[0].QueryPeers(ctx, "names", nil); len(answers) != 1 {
			t.Errorf("with a node down: %q", answers)
		}
	})
}

func TestQueryLeader_OnlyTheLeaderIsAsked(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := startCluster(t, 3, func(i int, o *Options) {
			o.QueryHandlers = map[string]QueryHandler{
				"names": func(_ context.Context, q []byte) ([]byte, error) { return fmt.Appendf(nil, "%s%d", q, i), nil },
				"fails": func(context.Context, []byte) ([]byte, error) { return nil, errors.New("no answer") },
			}
		})
		leader := c.leader()
		ctx, cancel := context.WithTimeout(t.Context(), wait.Patience)
		defer cancel()
		for _, n := range c.nodes {
			want := fmt.Sprintf("node %d", leader)
			if answer, err := n.QueryLeader(ctx, "names", []byte("node ")); err != nil || string(answer) != want {
				t.Errorf("%q, %v, want %q", answer, err, want)
			}
			if _, err := n.QueryLeader(ctx, "fails", nil); err == nil {
				t.Error("a refusal is no answer")
			}
			if _, err := n.QueryLeader(ctx, "unknown", nil); !errors.Is(err, registry.ErrInvalid) {
				t.Errorf("unknown topic: %v", err)
			}
		}
	})
}

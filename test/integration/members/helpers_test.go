package members

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/registry/roster"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"
	"github.com/rollcall-io/rollcall/server"
)

// change repeats a change until it succeeds: an election or a slow answer may refuse it once.
func change(t *testing.T, at *cluster.Member, c roster.Change) {
	t.Helper()
	var err error
	wait.Until(t, fmt.Sprintf("%+v", c), func() bool {
		_, err = at.Node.Raft().Membership().Change(t.Context(), c)
		// An allow that took effect unseen has deleted the record.
		return err == nil || c.Action == roster.Allow && errors.Is(err, registry.ErrMemberNotFound)
	}, func() string { return fmt.Sprint(err) })
}

// refused repeats a change until it is refused with words. It must never succeed.
func refused(t *testing.T, at *cluster.Member, c roster.Change, words string) {
	t.Helper()
	var err error
	wait.Until(t, words, func() bool {
		if _, err = at.Node.Raft().Membership().Change(t.Context(), c); err == nil {
			t.Fatalf("%+v was carried out", c)
		}
		return strings.Contains(err.Error(), words)
	}, func() string { return fmt.Sprint(err) })
}

// settled waits until records and configuration of each node say want, as "n1:voter n2:removed".
func settled(t *testing.T, want string, nodes ...*cluster.Member) {
	t.Helper()
	for _, m := range nodes {
		var got []string
		wait.Until(t, want+" on "+m.ID, func() bool {
			got = nil
			for _, v := range m.Node.Raft().Membership().View(t.Context()) {
				got = append(got, v.ID+":"+m.Node.State().Members().Get(v.ID).State.String())
				if v.Votes != (v.State == roster.Voter) || v.Configured == (v.State == roster.Removed) {
					got = append(got, "(unfinished)")
				}
			}
			return strings.Join(got, " ") == want
		}, func() string { return fmt.Sprint(got) })
	}
}

// propose repeats the command that build makes until it is applied.
func propose(t *testing.T, c *cluster.Cluster, at *cluster.Member, build func() command.Command) {
	t.Helper()
	c.Until("a write at "+at.ID, func() bool {
		_, err := at.Node.Raft().Propose(t.Context(), build())
		return err == nil
	})
}

func noOp() command.Command { return command.NoOp{} }

func awaitRemoval(c *cluster.Cluster, m *cluster.Member) {
	c.Until(m.ID+" says how to let it back", func() bool {
		return strings.Contains(fmt.Sprint(m.Node.Raft().Ready()), "rollcall members allow "+m.ID)
	})
}

const threeVoters = "n1:voter n2:voter n3:voter"

func startThree(t *testing.T, tweak func(*server.Options)) (c *cluster.Cluster, n1, n2, n3 *cluster.Member) {
	t.Helper()
	c = cluster.Start(t, 3, func(o *server.Options) {
		o.CommitTimeout = 20 * time.Millisecond // these clusters are mostly idle
		if tweak != nil {
			tweak(o)
		}
	})
	return c, c.Members()[0], c.Members()[1], c.Members()[2]
}

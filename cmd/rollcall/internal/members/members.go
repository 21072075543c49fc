// Package members has the commands that list and change the cluster's members.
package members

import (
	"context"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry/roster"
)

// Commands returns the members command with its subcommands.
func Commands() []*cobra.Command {
	cmd := cli.Remote(cli.List(&cobra.Command{
		Use: "members", Short: "List and change the nodes of the cluster", GroupID: cli.GroupCluster,
		Long:    "List the members as one node sees them, and how many more may fail. This needs no leader.",
		Example: "  rollcall members\n  rollcall members remove n3",
	}), func(ctx context.Context, s *cli.Session, _ []string) error {
		node, passed, err := s.API.Status(ctx)
		if err != nil {
			return err
		}
		for _, n := range passed {
			s.Note("%s", api.WhyPassed(n))
		}
		if api.Outside(node) {
			s.Note("the cluster goes on without %s, so this list may be wrong: %s", node.ID, node.NotReady)
		} else if len(node.Members) == 0 {
			s.Note("%s is not ready: %s", node.ID, node.NotReady)
		}
		list, err := fetch(ctx, s)
		if err != nil {
			return err
		}
		return s.Print(list, func(t *output.Text) { render(t, list) })
	})
	for _, a := range actions {
		cmd.AddCommand(a.command())
	}
	cmd.AddCommand(newTransfer(), newRecover())
	return []*cobra.Command{cmd}
}

func fetch(ctx context.Context, s *cli.Session) (list apiv1.Members, err error) {
	err = s.API.Do(ctx, api.Request{Path: api.Path("members"), Local: true}, &list)
	return list, err
}

func render(t *output.Text, list apiv1.Members) {
	t.Row("ID", "ADDRESS", "ROLE", "VOTER", "HEALTH", "VERSION", "LAG", "LAST CONTACT", "SINCE")
	for _, m := range list.Items {
		var lag any = ""
		if m.Reachable {
			lag = m.Lag
		}
		t.Row(m.ID, m.PeerAddress, role(m), m.Voter, health(m), m.Version, lag,
			output.Age(m.LastContact), output.Age(m.Since))
		t.Name(m.ID)
	}
	q := list.Quorum
	t.Line("")
	t.Line("%d of %s healthy, %d needed: %s", q.Healthy, output.Count(q.Voters, "voter"), q.Needed, verdict(list))
}

// verdict says what the count of healthy voters means. One that is starting already votes, so writes may go on without
// enough healthy ones, and "no quorum" would invite a recovery.
func verdict(list apiv1.Members) string {
	if list.Quorum.CanLose >= 0 {
		return fmt.Sprintf("can lose %d more", list.Quorum.CanLose)
	}
	storing, led := 0, false
	for _, m := range list.Items {
		shutOut := m.Condition == roster.LeftBehind.String() || m.Condition == roster.Expelled.String()
		if m.Voter && m.Reachable && !shutOut {
			storing++
			led = led || m.Leader
		}
	}
	if led && storing >= list.Quorum.Needed {
		return "too few, but a majority still votes; rollcall status says why some are not ready"
	}
	return "no quorum"
}

func role(m apiv1.Member) string {
	switch {
	case m.Leader:
		return "leader"
	case m.State == "voter":
		return "follower"
	}
	return m.State
}

func health(m apiv1.Member) string {
	switch {
	case m.Healthy:
		return "healthy"
	case m.Condition == "starting":
		return "starting"
	case m.Condition == "left_behind":
		return "left behind"
	case m.Reachable:
		return "not in sync"
	case m.State == "removed":
		return ""
	}
	return "unreachable"
}

// completeIDs completes the ids of the members that are in one of the states.
func completeIDs(states ...string) cobra.CompletionFunc {
	return cli.Complete(func(ctx context.Context, s *cli.Session, args []string, _ string) (ids []string, _ error) {
		list, err := fetch(ctx, s)
		for _, m := range list.Items {
			if len(args) == 0 && slices.Contains(states, m.State) {
				ids = append(ids, m.ID)
			}
		}
		return ids, err
	})
}

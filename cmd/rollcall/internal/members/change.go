package members

import (
	"context"
	"fmt"
	"net/http"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// action is a subcommand that changes one member.
type action struct {
	name, short string
	// done follows the member's id in the report of success.
	done string
	// states are those of the members that completion offers.
	states []string
	// takesVote tells that the action can cost the quorum.
	takesVote bool
}

var actions = []action{
	{"remove", "Remove a member and keep it out", "is removed", []string{"voter", "learner", "demoted"}, true},
	{"allow", "Let a removed member join again", "may join", []string{"removed"}, false},
	{"promote", "Give a member a vote", "votes", []string{"learner", "demoted"}, false},
	{"demote", "Take a member's vote; it goes on serving clients", "has no vote", []string{"voter", "learner"}, true},
}

// handoverTime is added to --timeout: a running member passes its clients to the others before it is removed.
const handoverTime = 10 * time.Second

// change is one request to the API.
type change struct {
	action, id, reason string
	force, dryRun      bool
}

func (c *change) addFlags(cmd *cobra.Command) {
	cmd.Flags().BoolVar(&c.dryRun, "dry-run", false, "check the change and say what it would cost")
	cmd.Flags().StringVar(&c.reason, "reason", "", "why, for the audit log")
}

func (c change) send(ctx context.Context, s *cli.Session) (result apiv1.MemberChange, err error) {
	query := api.Query("id", c.id, "reason", c.reason, "dryRun", strconv.FormatBool(c.dryRun))
	if c.force {
		query.Set("force", "true")
	}
	var hold time.Duration
	if c.action == "remove" && !c.dryRun {
		hold = handoverTime
	}
	err = s.API.Do(ctx, api.Request{
		Method: http.MethodPost, Path: api.Path("members", c.action), Query: query, Repeatable: c.dryRun, Hold: hold,
	}, &result)
	return result, err
}

// confirm says what a forced change costs and wants the member's id typed.
func (c change) confirm(ctx context.Context, s *cli.Session) error {
	c.dryRun = true
	plan, err := c.send(ctx, s)
	if err != nil {
		return err
	}
	return s.ConfirmName(fmt.Sprintf("About to %s %s: %s", c.action, c.id, plan.Cost), c.id)
}

func (c change) run(ctx context.Context, s *cli.Session, done string) error {
	if c.force && !c.dryRun {
		if err := c.confirm(ctx, s); err != nil {
			return err
		}
	}
	result, err := c.send(ctx, s)
	switch {
	case err != nil:
		return err
	case c.dryRun:
		return s.Done(result, "dry run of %s %s: %s", c.action, result.ID, result.Cost)
	case result.Before == result.After:
		return s.Done(result, "%s %s", result.ID, done)
	}
	return s.Done(result, "%s %s (%s)", result.ID, done, result.Cost)
}

func (a action) command() *cobra.Command {
	c := change{action: a.name}
	cmd := cli.Remote(&cobra.Command{
		Use: a.name + " ID", Short: a.short, Example: "  rollcall members " + a.name + " n3",
		ValidArgsFunction: completeIDs(a.states...),
	}, func(ctx context.Context, s *cli.Session, args []string) error {
		c.id = args[0]
		return c.run(ctx, s, a.done)
	})
	c.addFlags(cmd)
	if a.takesVote {
		cmd.Flags().BoolVar(&c.force, "force", false, "do it even if it costs the quorum; asks for the member's id")
		cli.AddYes(cmd)
	}
	return cmd
}

func newTransfer() *cobra.Command {
	c := change{action: "transfer-leader"}
	cmd := cli.Remote(&cobra.Command{
		Use: c.action, Short: "Hand the leadership to another voter", Example: "  rollcall members transfer-leader --to n2",
	}, func(ctx context.Context, s *cli.Session, _ []string) error { return c.run(ctx, s, "leads") })
	c.addFlags(cmd)
	cmd.Flags().StringVar(&c.id, "to", "", "the new leader; by default the healthy voter that is furthest")
	cli.CompleteFlag(cmd, "to", completeIDs("voter"))
	return cmd
}

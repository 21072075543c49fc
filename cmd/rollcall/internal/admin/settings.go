// Package admin holds the commands for quotas, switches, accounts, the audit log, and
// the user's own logins and contexts.
package admin

import (
	"context"
	"net/http"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/plans"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// Commands returns the top-level commands of this package.
func Commands() []*cobra.Command {
	accounts := newAccounts()
	accounts.AddCommand(newRoleExplanation())
	return []*cobra.Command{
		newQuotas(), newSwitches(), accounts, newTokens(), newAudit(),
		newLogin(), newLogout(), newWhoami(), newContexts(),
	}
}

// withdraw sends a request that takes something away. It fails if that was not there, since what was meant is then
// still in force. Both formats take args.
func withdraw(ctx context.Context, s *cli.Session, r api.Request, done, absent string, args ...any) error {
	var result apiv1.Withdrawn
	if err := s.API.Do(ctx, r, &result); err != nil {
		return err
	}
	if result.Warning != "" {
		defer s.Note("Warning: %s", result.Warning)
	}
	if !result.Changed {
		return cli.Exitf(cli.ExitNotFound, absent, args...)
	}
	return s.Done(result, done, args...)
}

// write is a change of the resource that the names and values in selector select.
func write(method, resource string, body any, selector ...string) api.Request {
	return api.Request{Method: method, Path: api.Path(resource), Query: api.Query(selector...), Body: body}
}

// confirmSwitch asks, or stops, if a value costs running clients something.
func confirmSwitch(ctx context.Context, s *cli.Session, name, value string) error {
	harm, outage := plans.HarmOfSwitch(name, value)
	if harm == "" {
		return nil
	}
	if err := s.RequireAdmin(ctx, "set switches"); err != nil {
		return err
	}
	if outage {
		return s.Pass(cli.ExitFailure, []apiv1.Stop{{Name: apiv1.StopOutage, Message: harm + "."}})
	}
	s.Note("Warning: %s.", harm)
	return s.Confirm("Go on?")
}

func newSwitches() *cobra.Command {
	cmd := cli.List(&cobra.Command{
		Use:     "switches",
		GroupID: cli.GroupCluster,
		Short:   "List and change the settings that all nodes share",
		Example: "  rollcall switches\n  rollcall switches set expireInstance false",
	})
	set := cli.AddReason(&cobra.Command{
		Use:               "set NAME VALUE",
		Short:             "Change a switch on all nodes",
		Example:           `  rollcall switches set expireInstance false --reason "network maintenance"`,
		ValidArgsFunction: cli.Positional(cli.CompleteNames("switches", func(v apiv1.Switch) string { return v.Name })),
	})
	cli.AddYes(set)
	cli.AddAllow(set, apiv1.StopOutage)
	cmd.AddCommand(cli.Remote(set, func(ctx context.Context, s *cli.Session, args []string) error {
		if err := confirmSwitch(ctx, s, args[0], args[1]); err != nil {
			return err
		}
		put := write(http.MethodPut, "switch", apiv1.SwitchValue{Value: args[1]}, "name", args[0])
		return s.Change(ctx, put, "Set %s to %s", args[0], args[1])
	}))
	return cli.Remote(cmd, func(ctx context.Context, s *cli.Session, _ []string) error {
		return cli.Listing[apiv1.Switch]{
			Header: []any{"NAME", "VALUE", "DEFAULT", "DESCRIPTION"},
			Name:   func(v apiv1.Switch) string { return v.Name },
			Row:    func(v apiv1.Switch) []any { return []any{v.Name, v.Value, v.Default, v.Description} },
		}.Fetch(ctx, s, "switches", nil)
	})
}

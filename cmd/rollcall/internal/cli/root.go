// Package cli is what all commands share: the root command and its help, the flags that
// select a cluster, argument checks, prompts, completion and exit codes.
package cli

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"
)

// The groups of top-level commands in the help; values of cobra.Command.GroupID.
const (
	GroupInspect = "inspect"
	GroupChange  = "change"
	GroupCluster = "cluster"
	GroupAccess  = "access"
)

// NewRoot returns the rollcall command with the given subcommands.
func NewRoot(commands ...*cobra.Command) *cobra.Command {
	root := &cobra.Command{
		Use:   "rollcall",
		Short: "A service registry and configuration service for Nacos clients",
		Example: `  rollcall demo                                   # look around, with simulated applications
  rollcall serve                                  # run a node
  rollcall register orders 10.0.0.1:8080 --keep   # in a second terminal
  rollcall instances orders                       # in a third`,
		SilenceUsage:  true,
		SilenceErrors: true,
		Args:          Args(),
		RunE:          Help,
	}
	root.SetUsageFunc(withFlagSections(root.UsageFunc()))
	root.AddGroup(
		&cobra.Group{ID: GroupInspect, Title: "Inspect the registry:"},
		&cobra.Group{ID: GroupChange, Title: "Change the registry:"},
		&cobra.Group{ID: GroupCluster, Title: "Run a cluster:"},
		&cobra.Group{ID: GroupAccess, Title: "Access:"},
	)
	root.AddCommand(commands...)
	return root
}

// flagError explains a bad flag among args. An unknown command goes first, since the flag may be one of the command that was meant.
func flagError(cmd *cobra.Command, args []string, err error) error {
	if cmd.HasSubCommands() {
		_, rest, _ := cmd.Root().Find(args)
		if unknown := cmd.ValidateArgs(positional(rest)); unknown != nil {
			return unknown
		}
	}
	if flag := flagFor(cmd, strings.TrimPrefix(err.Error(), "unknown flag: --")); flag != "" {
		return Usagef("%w, did you mean --%s?: see %s --help", err, flag, cmd.CommandPath())
	}
	return Usagef("%w: see %s --help", err, cmd.CommandPath())
}

// Help is the RunE of a command that only holds subcommands. Together with Args() it makes
// an unknown subcommand an error.
func Help(cmd *cobra.Command, _ []string) error { return cmd.Help() }

// SetFromArgument sets a flag to the argument that stands for it, if args has one. It fails if the flag was given another value.
func SetFromArgument(cmd *cobra.Command, flag string, args []string) error {
	if len(args) == 0 {
		return nil
	}
	argument := args[0]
	if f := cmd.Flag(flag); f.Changed && f.Value.String() != argument {
		return Usagef("%s and --%s %s differ: give only one", argument, flag, f.Value)
	}
	if err := cmd.Flags().Set(flag, argument); err != nil {
		return Usagef("%w", err)
	}
	return nil
}

// Args checks the arguments against their names, such as Args("SERVICE", "[IP:PORT]"). A
// name in brackets is optional.
func Args(names ...string) cobra.PositionalArgs {
	return func(cmd *cobra.Command, args []string) error {
		see := "see " + cmd.CommandPath() + " --help"
		switch {
		case len(args) > len(names) && cmd.HasSubCommands():
			return Usagef("unknown command %q%s: %s", args[0], suggestion(cmd, args), see)
		case len(args) > len(names):
			return Usagef("%s takes no argument %q: %s", cmd.Name(), args[len(names)], see)
		case len(args) < len(names) && !strings.HasPrefix(names[len(args)], "["):
			return Usagef("%s needs %s: %s", cmd.Name(), names[len(args)], see)
		case slices.Contains(args, ""): // usually an unset shell variable
			return Usagef("%s is empty: %s", names[slices.Index(args, "")], see)
		}
		return nil
	}
}

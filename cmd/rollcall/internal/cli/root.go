// Package cli is what all commands share: the root command and its help, the flags that
// select a cluster, argument checks, prompts, completion and exit codes.
package cli

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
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
		Example: `  rollcall serve                                  # run a node
  rollcall register orders 10.0.0.1:8080 --keep   # in a second terminal
  rollcall instances orders                       # in a third`,
		SilenceUsage:  true,
		SilenceErrors: true,
		Args:          Args(),
		RunE:          Help,
	}
	root.SetFlagErrorFunc(func(cmd *cobra.Command, err error) error {
		return Usagef("%w: see %s --help", err, cmd.CommandPath())
	})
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

// Help is the RunE of a command that only holds subcommands. Together with Args() it makes
// an unknown subcommand an error.
func Help(cmd *cobra.Command, _ []string) error { return cmd.Help() }

// withFlagSections regroups the flags in cobra's usage text. A usage template could do the same, but
// text/template makes the linker keep every exported method of the program (decision 040).
func withFlagSections(usage func(*cobra.Command) error) func(*cobra.Command) error {
	return func(cmd *cobra.Command) error {
		var text strings.Builder
		out, flags := cmd.OutOrStderr(), cmd.LocalFlags()
		cmd.SetOut(&text)
		defer cmd.SetOut(out)
		if err := usage(cmd); err != nil {
			return err
		}
		_, err := fmt.Fprint(out, strings.Replace(text.String(), flags.FlagUsages(), flagSections(flags), 1))
		return err
	}
}

// flagSections lists the flags of a command before those that all remote commands share.
func flagSections(flags *pflag.FlagSet) string {
	var own, shared pflag.FlagSet
	flags.VisitAll(func(f *pflag.Flag) {
		if f.Annotations[connectionFlag] != nil {
			shared.AddFlag(f)
		} else {
			own.AddFlag(f)
		}
	})
	if !shared.HasFlags() {
		return own.FlagUsages()
	}
	return own.FlagUsages() + "\nConnection flags:\n" + shared.FlagUsages()
}

// Args checks the arguments against their names, such as Args("SERVICE", "[IP:PORT]"). A
// name in brackets is optional.
func Args(names ...string) cobra.PositionalArgs {
	return func(cmd *cobra.Command, args []string) error {
		see := "see " + cmd.CommandPath() + " --help"
		switch {
		case len(args) > len(names) && cmd.HasSubCommands():
			return Usagef("unknown command %q%s: %s", args[0], suggestion(cmd, args[0]), see)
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

func suggestion(cmd *cobra.Command, word string) string {
	cmd.SuggestionsMinimumDistance = cmp.Or(cmd.SuggestionsMinimumDistance, 2)
	if near := cmd.SuggestionsFor(word); len(near) > 0 {
		// Of equally distant names, the one with the same letters is the likeliest.
		letters := func(s string) string { return string(slices.Sorted(slices.Values([]rune(s)))) }
		if i := slices.IndexFunc(near, func(name string) bool { return letters(name) == letters(word) }); i >= 0 {
			near = near[i : i+1]
		}
		return ", did you mean " + strings.Join(near, " or ") + "?"
	}
	return ""
}

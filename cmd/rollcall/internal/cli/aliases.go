package cli

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// An alias applies only where the word would be an unknown command, so it never hides the name of a service or a configuration.

func addAliases(root *cobra.Command) {
	for _, n := range nouns {
		if cmd := child(root, n.command); cmd != nil {
			cmd.Aliases = append(cmd.Aliases, strings.Fields(n.aliases)...)
		}
	}
}

// withoutGet makes "get configs" and "list configs" the same as "configs", if that is a list.
func withoutGet(root *cobra.Command, args []string) []string {
	if len(args) == 0 || !among(args[0], "get list ls") {
		return args
	}
	cmd, rest, _ := root.Find(args[1:]) // it fails only for a command without Args
	namesItem := cmd.HasSubCommands() && len(positional(rest)) > 0
	if !IsList(cmd) || namesItem {
		return args
	}
	return args[1:]
}

// withoutList makes "services list" and "services ls" the same as "services", for a list that takes no argument.
func withoutList(cmd *cobra.Command, args []string) []string {
	if IsList(cmd) && cmd.Use == cmd.Name() && len(args) > 0 && among(args[0], "list ls") {
		return args[1:]
	}
	return args
}

// positional returns the words of a command line whose flags are not known. It takes each flag to have a value.
func positional(args []string) []string {
	flags := pflag.NewFlagSet("", pflag.ContinueOnError)
	flags.ParseErrorsAllowlist.UnknownFlags = true
	flags.Usage = func() {}
	_ = flags.Parse(args) // after an error it has the words before that
	return flags.Args()
}

// child returns the subcommand with a name or an alias, or nil.
func child(cmd *cobra.Command, word string) *cobra.Command {
	for _, sub := range cmd.Commands() {
		if sub.Name() == word || sub.HasAlias(word) {
			return sub
		}
	}
	return nil
}

func among(word, words string) bool { return slices.Contains(strings.Fields(words), word) }

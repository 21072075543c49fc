package configs

import (
	"cmp"
	"strings"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
)

// addGray gives cmd the flag --gray, which a last argument after NAME sets too. It does not go with the excluded flags.
// For a command that also takes revisions, a number is a revision.
func addGray(cmd *cobra.Command, usage string, excluded ...string) *string {
	cmd.PreRunE = func(cmd *cobra.Command, args []string) error {
		err := setFromLast(cmd, args)
		for _, flag := range excluded {
			err = cmp.Or(err, exclusive("gray", flag)(cmd, args))
		}
		return err
	}
	return cmd.Flags().String("gray", "", usage+"; the same as GRAY")
}

// setFromLast sets --gray or --revision to the last argument after NAME.
func setFromLast(cmd *cobra.Command, args []string) error {
	if len(args) < 2 {
		return nil
	}
	last := args[len(args)-1:]
	isRevision := strings.Contains(cmd.Use, "REVISION") && isNumber(last[0])
	if !isRevision {
		return cli.SetFromArgument(cmd, "gray", last)
	}
	if cmd.Flag("revision") == nil { // diff reads its revisions itself
		return nil
	}
	return cli.SetFromArgument(cmd, "revision", last)
}

func isNumber(text string) bool { return strings.Trim(text, "0123456789") == "" }

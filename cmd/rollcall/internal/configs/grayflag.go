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
	cmd.PreRunE = func(cmd *cobra.Command, args []string) (err error) {
		switch last := len(args) - 1; {
		case last < 1:
		case !strings.Contains(cmd.Use, "REVISION") || !isNumber(args[last]):
			err = cli.SetFromArgument(cmd, "gray", args[last:])
		case cmd.Flag("revision") != nil:
			err = cli.SetFromArgument(cmd, "revision", args[last:])
		}
		for _, flag := range excluded {
			err = cmp.Or(err, exclusive("gray", flag)(cmd, args))
		}
		return err
	}
	return cmd.Flags().String("gray", "", usage+"; the same as GRAY")
}

func isNumber(text string) bool { return strings.Trim(text, "0123456789") == "" }

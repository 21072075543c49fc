package cli

import (
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// checkSwallowed refuses a flag that has taken another flag as its value. An unquoted variable that is not set does that:
// --reason $TEXT --dry-run would make the change.
func checkSwallowed(cmd *cobra.Command, args []string) error {
	for i := 0; i+1 < len(args) && args[i] != "--"; i++ {
		flag := flagNamed(cmd, args[i])
		if flag == nil || flag.NoOptDefVal != "" {
			continue
		}
		next, _, _ := strings.Cut(args[i+1], "=")
		if flagNamed(cmd, next) != nil {
			return Usagef("%s needs a value, but the flag %s follows: is a variable not set? If that is the value, write --%s=VALUE", args[i], next, flag.Name)
		}
		i++
	}
	return nil
}

// flagNamed is nil unless a word is exactly one of a command's flags, as --namespace or -n is.
func flagNamed(cmd *cobra.Command, word string) *pflag.Flag {
	if name, isLong := strings.CutPrefix(word, "--"); isLong {
		return cmd.Flag(name)
	}
	if letter, isShort := strings.CutPrefix(word, "-"); isShort && len(letter) == 1 {
		return cmd.Flags().ShorthandLookup(letter)
	}
	return nil
}

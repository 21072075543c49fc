package cli

import (
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"
)

// MaxNamed is how many clients a message names.
const MaxNamed = 20

// AddWait gives a command the flags --wait and --wait-timeout. goal completes "return when".
func AddWait(cmd *cobra.Command, goal string, timeout time.Duration) {
	cmd.Flags().Bool("wait", false, "return when "+goal+"; otherwise name those that do not, with exit code 7")
	cmd.Flags().Duration("wait-timeout", timeout, "time limit of --wait; it implies --wait")
}

// Wait returns what the flags of AddWait ask for.
func (s *Session) Wait() (timeout time.Duration, wanted bool) {
	wanted, _ = s.Cmd.Flags().GetBool("wait")
	timeout, _ = s.Cmd.Flags().GetDuration("wait-timeout")
	return timeout, wanted || s.Cmd.Flags().Changed("wait-timeout")
}

// SomeOf joins up to MaxNamed names, and says how many more of a total there are.
func SomeOf(names []string, total int, separator string) string {
	shown := min(len(names), MaxNamed)
	text := strings.Join(names[:shown], separator)
	if total > shown {
		text += fmt.Sprintf("%sand %d more", separator, total-shown)
	}
	return text
}

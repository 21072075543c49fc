package configs

import (
	"github.com/aymanbagabas/go-udiff"
	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
)

func addDiffFlags(cmd *cobra.Command) {
	cmd.Flags().Bool("diff", false, "show the changed lines in the plan; they may hold passwords")
}

func (s session) unified(fromLabel, toLabel, from, to string) string {
	return udiff.Unified(output.Escape(fromLabel), output.Escape(toLabel), from, to)
}

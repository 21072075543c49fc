package clitest

import (
	"context"
	"io"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"golang.org/x/crypto/bcrypt"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/internal/security/auth"
)

// Hashes at the real cost would take a quarter of these tests' time. The lowest cost marks a generated password.
func init() { auth.DefaultCost = bcrypt.MinCost + 1 }

// Execute is cli.Execute, after which root is of no more use.
func Execute(ctx context.Context, root *cobra.Command, args []string, stdout, stderr io.Writer) int {
	defer dismantle(root)
	return cli.Execute(ctx, root, args, stdout, stderr)
}

// dismantle frees a tree of commands. cobra keeps each flag with a completion in a global map, and through it the
// whole tree, so a test binary that runs thousands of command lines would keep gigabytes.
func dismantle(cmd *cobra.Command) {
	for _, sub := range cmd.Commands() {
		dismantle(sub)
	}
	cmd.Flags().VisitAll(func(f *pflag.Flag) { *f = pflag.Flag{} })
	*cmd = cobra.Command{}
}

// Command rollcall is the service registry: `rollcall serve` runs a node, the other
// commands speak to one.
package main

import (
	"context"
	"io"
	"os"
	"os/signal"
	"slices"
	"syscall"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/admin"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/backups"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/certs"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/configs"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/diagnose"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/inspect"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/logstore"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/manifest"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/members"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/migrate"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/traffic"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/webhooks"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGINT, syscall.SIGTERM)
	code := run(ctx, os.Args[1:], os.Stdout, os.Stderr)
	stop()
	os.Exit(code)
}

// run executes one command line and returns its exit code.
func run(ctx context.Context, args []string, stdout, stderr io.Writer) int {
	return cli.Execute(ctx, withVersionFlag(cli.NewRoot(commands()...)), args, stdout, stderr)
}

// commands returns all top-level commands.
func commands() []*cobra.Command {
	return slices.Concat(
		[]*cobra.Command{logstore.Command()},
		members.Commands(),
		[]*cobra.Command{newServe(), newDemo(), newBench(), newHealth(), newSecret(), newVersion()},
		inspect.Commands(), traffic.Commands(), admin.Commands(), diagnose.Commands(), manifest.Commands(), migrate.Commands(),
		[]*cobra.Command{configs.Command(), backups.Command(), certs.Command(), webhooks.Command()},
	)
}

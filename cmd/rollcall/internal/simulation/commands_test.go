package simulation

import (
	"context"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/backups"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/configs"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/diagnose"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/inspect"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/members"
	trafficcmd "github.com/rollcall-io/rollcall/cmd/rollcall/internal/traffic"
)

func commands() []*cobra.Command {
	return slices.Concat(members.Commands(), inspect.Commands(), trafficcmd.Commands(), diagnose.Commands(), []*cobra.Command{backups.Command(), configs.Command()})
}

// rollcall runs a command line, from any goroutine.
func rollcall(args ...string) clitest.Result {
	root := cli.NewRoot(commands()...)
	root.SetIn(strings.NewReader(""))
	var stdout, stderr strings.Builder
	code := clitest.Execute(context.Background(), root, args, &stdout, &stderr)
	return clitest.Result{Code: code, Stdout: stdout.String(), Stderr: strings.TrimSpace(stderr.String())}
}

// addrFlag names nodes for a command.
func addrFlag(nodes ...int) string {
	var addrs []string
	for _, n := range nodes {
		addrs = append(addrs, httpAddr(n))
	}
	return "--addr=" + strings.Join(addrs, ",")
}

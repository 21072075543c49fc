package main

import (
	"context"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/demo"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/devnode"
	"github.com/rollcall-io/rollcall/internal/grpcapi/grpcport"
	"github.com/rollcall-io/rollcall/server"
)

// demoPort lets the commands of the manual reach the demo without --addr.
const demoPort = 8848

func newDemo() *cobra.Command {
	cmd := &cobra.Command{
		Use:     "demo",
		GroupID: cli.GroupCluster,
		Short:   "Try rollcall with a shop of simulated applications",
		Long: `Start a temporary node on loopback, with a small shop of simulated applications that
register, subscribe and listen as Nacos SDKs do. It reads no settings and keeps nothing.`,
		Args: cli.Args(),
	}
	port := cmd.Flags().Uint16("port", demoPort, "HTTP `port`, with gRPC 1000 above it; 0 chooses free ones, as happens if the default is taken")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		o := server.DefaultOptions()
		o.DataDir, o.HTTPAddr, o.PushAddr = filepath.Join(os.TempDir(), devnode.DirPattern), fmt.Sprint("127.0.0.1:", *port), "127.0.0.1:0"
		if !cmd.Flags().Changed("port") && !(isFree(o.HTTPAddr) && isFree(grpcAddress(o.HTTPAddr))) {
			o.HTTPAddr = "127.0.0.1:0"
		}
		o.AuthOff, o.Stdout = true, io.Discard // it listens on loopback, so nobody needs the password of admin
		o.Logger = briefLogger(cmd.ErrOrStderr(), o)
		defer setUpProcess(&o)()
		// Unlike --dev it has no first run: after a restart, drain --wait would wait 90 s for earlier consumers.
		return serveTemporary(cmd.Context(), o, func(ctx context.Context, node *server.Node) error {
			address := node.HTTPAddr()
			err := devnode.AwaitFeatures(ctx, node)
			if err == nil {
				err = demo.Run(ctx, demo.Node{HTTP: address, GRPC: grpcAddress(address), Console: consoleURL(o, address)}, cmd.OutOrStdout())
			}
			if ctx.Err() != nil {
				return nil
			}
			return err
		}, nil)
	}
	return cmd
}

func grpcAddress(http string) string { return grpcport.Settings{HTTPAddr: http}.Address() }

// isFree also dials: on macOS and Windows a loopback address can be taken from a server that listens on all addresses.
func isFree(address string) bool {
	if conn, err := net.DialTimeout("tcp", address, 200*time.Millisecond); err == nil {
		_ = conn.Close()
		return false
	}
	l, err := net.Listen("tcp", address)
	return err == nil && l.Close() == nil
}

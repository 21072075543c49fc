package main

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/hashicorp/go-hclog"
	"github.com/spf13/pflag"

	"github.com/rollcall-io/rollcall/internal/console"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/raftnode/transport"
	"github.com/rollcall-io/rollcall/server"
)

// startsBriefly reports whether a terminal gets a welcome in place of the log. A member of a cluster keeps the log,
// which says whom it waits for, and so does anybody who has chosen a level or a format.
func startsBriefly(flags *pflag.FlagSet, o server.Options) bool {
	return len(o.Join) == 0 && o.BootstrapExpect <= 1 && o.ClusterSecretFile == "" && o.TLSCertFile == "" &&
		!flags.Changed("log-level") && !flags.Changed("log-format")
}

// briefLogger passes the warnings and errors that somebody who has started one node should act on. A recovered node
// elects itself after a timeout, and a laptop's sleep makes a scan late.
func briefLogger(to io.Writer, o server.Options) hclog.Logger {
	routine := []string{"heartbeat timeout reached", "scan came late"}
	if o.MaxConnections == server.DefaultOptions().MaxConnections { // nobody has asked for that many
		routine = append(routine, "the limit on open files allows fewer connections")
	}
	repeated := transport.LogFilter()
	return hclog.New(&hclog.LoggerOptions{
		Name: "rollcall", Level: hclog.Warn, JSONFormat: o.LogFormat == "json", Output: to,
		Exclude: func(level hclog.Level, message string, args ...any) bool {
			return slices.ContainsFunc(routine, func(start string) bool { return strings.HasPrefix(message, start) }) || repeated(level, message, args...)
		},
	})
}

// welcome prints the addresses and a next step.
func welcome(to io.Writer, o server.Options) nodeStep {
	return func(_ context.Context, node *server.Node) error {
		address, url := localAddress(o, node.HTTPAddr()), consoleURL(o, node.HTTPAddr())
		next, target := "register orders 127.0.0.1:8080 --keep", address
		if node.AuthMode() == account.AuthOn {
			next = "login --user admin"
		}
		if o.PrefersHTTPS() {
			target = strings.TrimSuffix(url, console.Path) + "\nWith a private CA, as from rollcall tls init, add --ca-file with its ca.pem."
		}
		if o.TLSRequired {
			address = "https://" + address + " (TLS only; see docs/tls-clients.md)"
		}
		fmt.Fprintf(to, `
rollcall %s: the node is ready.

  Console        %s
  Nacos clients  %s
  Data           %s

Next, in another terminal: rollcall %s --addr %s
Ctrl-C stops the node. It logs only warnings here; --log-level info shows more.
`, o.Version, url, address, o.DataDir, next, target)
		return nil
	}
}

package main

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/netip"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/spf13/pflag"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/internal/console"
	"github.com/rollcall-io/rollcall/internal/text/input"
	"github.com/rollcall-io/rollcall/server"
)

// readyPoll is the time between two looks at a node that is not ready yet.
const readyPoll = 10 * time.Millisecond

// newAnnouncer writes like the node's log, so that its readers can parse the lines, but at every
// level except off. Standard output stays for the first password alone.
func newAnnouncer(stderr io.Writer, o server.Options) hclog.Logger {
	level := hclog.Info
	if hclog.LevelFromString(o.LogLevel) == hclog.Off {
		level = hclog.Off
	}
	return hclog.New(&hclog.LoggerOptions{Name: "rollcall", Level: level, JSONFormat: o.LogFormat == "json", Output: stderr})
}

// awaitReady is false if ctx ends first.
func awaitReady(ctx context.Context, ready func() error) bool {
	for ready() != nil {
		select {
		case <-ctx.Done():
			return false
		case <-time.After(readyPoll):
		}
	}
	return true
}

// logReady writes the line for which scripts wait.
func logReady(log hclog.Logger, o server.Options) nodeStep {
	return func(_ context.Context, node *server.Node) error {
		log.Info("node is ready", "console", consoleURL(o, node.HTTPAddr()))
		return nil
	}
}

// consoleURL is the console of a node that listens on bound.
func consoleURL(o server.Options, bound string) string {
	scheme := "http://"
	if o.PrefersHTTPS() {
		scheme = "https://"
	}
	return scheme + localAddress(o, bound) + console.Path
}

// localAddress is where a program on this machine reaches a node that listens on bound.
func localAddress(o server.Options, bound string) string {
	host, _, _ := net.SplitHostPort(o.HTTPAddr) // both are valid
	_, port, _ := net.SplitHostPort(bound)
	if ip, err := netip.ParseAddr(host); host == "" || err == nil && ip.IsUnspecified() {
		host = "localhost"
	}
	return net.JoinHostPort(host, port)
}

// settingWarnings lists what is valid and probably not meant.
func settingWarnings(flags *pflag.FlagSet) (warnings []string) {
	flags.VisitAll(func(f *pflag.Flag) {
		path := f.Value.String()
		if meant, _ := input.ExpandPath(path); cli.IsPath(f) && meant != path {
			warnings = append(warnings, fmt.Sprintf("--%s: %q exists under exactly this name, so it is not trimmed or expanded", f.Name, path))
		}
	})
	return warnings
}

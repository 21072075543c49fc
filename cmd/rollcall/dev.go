package main

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/signal"
	"path/filepath"
	"syscall"

	"github.com/hashicorp/go-hclog"
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/configs"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/devnode"
	"github.com/rollcall-io/rollcall/internal/system/sockets"
	"github.com/rollcall-io/rollcall/server"
)

// devSource is the source of the values that --dev chooses.
const devSource = "--dev"

// confineToDev makes opts those of a node that is alone, listens on loopback and keeps nothing.
func confineToDev(flags *pflag.FlagSet, opts *server.Options) (err error) {
	for _, name := range []string{"join", "bootstrap-expect", "cluster-secret-file", "tls-cert-file", "backup-dir", "backup-s3-url", "max-feature-level"} {
		if f := flags.Lookup(name); shownValue(f) != f.DefValue {
			err = errors.Join(err, fmt.Errorf("--dev runs one new node and keeps nothing, so it takes no --%s (%s)", name, sourceOf(f)))
		}
	}
	// The image sets the variable, so only the flag is a contradiction. The image has no /tmp either.
	dir, parent := flags.Lookup("data-dir"), os.TempDir()
	if sourceOf(dir) == "flag" {
		err = errors.Join(err, errors.New("--dev keeps nothing, so it takes no --data-dir"))
	} else if _, missing := os.Stat(parent); missing != nil && dir.Changed {
		parent = opts.DataDir
	}
	opts.DataDir = filepath.Join(parent, devnode.DirPattern)
	annotate(dir, sourceKey, devSource)
	for _, name := range []string{"http-addr", "grpc-addr", "push-addr", "dns-addr", "debug-addr"} {
		err = errors.Join(err, confineAddress(flags.Lookup(name)))
	}
	if host, _, _ := net.SplitHostPort(opts.HTTPAddr); opts.PushAddr == "" {
		opts.PushAddr = net.JoinHostPort(host, "0")
		annotate(flags.Lookup("push-addr"), sourceKey, devSource)
	}
	// A leftover setting names the file of a real node, which this one would append to and rotate.
	if audit := flags.Lookup("audit-log"); audit.Changed && sourceOf(audit) != "flag" && opts.Audit.Path != "off" {
		opts.Audit.Path = ""
		annotate(audit, sourceKey, devSource)
	}
	if auth := flags.Lookup("auth"); !auth.Changed {
		annotate(auth, sourceKey, devSource)
	}
	if level := flags.Lookup("log-level"); !level.Changed {
		opts.LogLevel = "warn"
		annotate(level, sourceKey, devSource)
	}
	return err
}

// confineAddress gives an address without a host that of loopback. Only the command line may name another.
func confineAddress(f *pflag.Flag) error {
	switch host, port, err := net.SplitHostPort(f.Value.String()); {
	case err != nil: // none, or left to validation
	case host == "":
		annotate(f, sourceKey, devSource)
		return f.Value.Set(net.JoinHostPort("127.0.0.1", port))
	case !sockets.OnLoopback(f.Value.String()) && sourceOf(f) != "flag":
		return fmt.Errorf("--dev listens on loopback, but %s says %s: if that is meant, pass --%s on the command line", sourceOf(f), f.Value, f.Name)
	}
	return nil
}

func readSeeds(cmd *cobra.Command, values []string) (seeds []*configs.Seed, err error) {
	for _, value := range values {
		seed, err := configs.ReadSeed(cmd, value)
		if err != nil {
			return nil, fmt.Errorf("--seed %s: %w", value, err)
		}
		seeds = append(seeds, seed)
	}
	return seeds, nil
}

// serveDev is serve in a temporary directory, which holds the seeds before the node opens its ports.
func serveDev(ctx context.Context, opts server.Options, seeds []*configs.Seed, log hclog.Logger, onceReady nodeStep) error {
	return serveTemporary(ctx, opts, onceReady, func(ctx context.Context, opts server.Options) error {
		log.Info("development mode: everything is lost when this process ends")
		return devnode.Prepare(ctx, opts, func(address string) error {
			for _, seed := range seeds {
				stored, err := seed.Store(ctx, address)
				if err != nil {
					return cli.Usagef("--seed %s: %w", seed.Path, err)
				}
				log.Info("seeded", "from", seed.Path, "configurations", stored)
			}
			return nil
		})
	})
}

// serveTemporary runs a node in a new directory beside opts.DataDir, and deletes that. prepare may fill it first, or be nil.
func serveTemporary(ctx context.Context, opts server.Options, onceReady nodeStep, prepare func(context.Context, server.Options) error) (err error) {
	if !signal.Ignored(syscall.SIGHUP) { // a terminal that closes must not leave the directory behind
		var stop context.CancelFunc
		ctx, stop = signal.NotifyContext(ctx, syscall.SIGHUP)
		defer stop()
	}
	dir, err := devnode.MakeDir(filepath.Dir(opts.DataDir))
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, dir.Remove()) }()
	if opts.DataDir = dir.Path; prepare != nil {
		err = prepare(ctx, opts)
	}
	if ctx.Err() != nil {
		return nil
	} else if err != nil {
		return err
	}
	if opts.GRPCAddr == "" {
		if opts.HTTPAddr, err = devnode.ChoosePort(opts.HTTPAddr); err != nil {
			return err
		}
	}
	return serve(ctx, opts, onceReady)
}

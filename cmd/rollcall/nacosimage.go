package main

import (
	"fmt"
	"os"
	"path/filepath"

	"github.com/spf13/pflag"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/nacosenv"
	"github.com/rollcall-io/rollcall/raftnode/identity"
	"github.com/rollcall-io/rollcall/server"
)

// Where the images of Nacos and of rollcall keep their data.
const nacosVolume, ownVolume = "/home/nacos/data", "/data"

// followNacosImage applies the variables of Nacos' image to opts. It only reads. After an error the node must not start.
func followNacosImage(flags *pflag.FlagSet, opts *server.Options, dev bool) (d nacosenv.Decision, err error) {
	node := nacosenv.Node{Empty: true, Joins: len(opts.Join) > 0, Dev: dev}
	if flags.Changed("auth") {
		node.Auth = new(opts.Auth)
	}
	if flags.Changed("await-import") {
		node.AwaitImport = new(opts.AwaitConfigImport)
	}
	if !dev {
		// A start that ended before Raft ran has left an identity and no data. The start reports a damaged one.
		id, _, damaged := identity.Load(opts.DataDir)
		node.Empty = damaged == nil && !id.Started && id.Cluster == ""
		node.Marked = nacosenv.Marked(opts.DataDir)
		if node.Kept, err = nacosenv.Load(opts.DataDir); err != nil {
			return d, err
		}
	}
	if d, err = nacosenv.Decide(os.Getenv, node); err != nil {
		err = cli.Usagef("%w", err)
	}
	opts.Questions = d.Questions
	if d.WaitBy != "" {
		opts.AwaitConfigImport = true
		annotate(flags.Lookup("await-import"), sourceKey, d.WaitBy)
	}
	opts.ProtectNewCluster = d.Protect && node.AwaitImport == nil
	if d.AuthBy != "" {
		opts.Auth = true
		annotate(flags.Lookup("auth"), sourceKey, d.AuthBy)
	}
	if d.OpenBy != "" {
		annotate(flags.Lookup("auth"), sourceKey, d.OpenBy)
	}
	opts.AuthOff = !opts.Auth && (flags.Changed("auth") || d.OpenBy != "" || dev)
	opts.GuardNacosAdmin = d.GuardAdmin
	if _, missing := os.Stat(nacosVolume); missing == nil && !dev && filepath.Clean(opts.DataDir) == ownVolume {
		d.Warnings = append(d.Warnings, fmt.Sprintf("%s is neither read nor written: mount a volume on %s, "+
			"or the data is lost with the container", nacosVolume, ownVolume))
	}
	return d, err
}

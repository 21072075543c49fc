package main

import (
	"cmp"
	"fmt"
	"os"

	earlieryaml "github.com/goccy/go-yaml"
	"github.com/spf13/pflag"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/internal/text/input"
	"github.com/rollcall-io/rollcall/raftnode/identity"
	"github.com/rollcall-io/rollcall/server"
)

// Earlier releases misread some settings: the id 010 as 8, the directory 2026.10 as 2026.1, ~/rc
// as a directory named ~, and a file that begins with an empty document as empty. A node that
// ran on such a value keeps its data and its id.

// earlierKey is the annotation of a flag with the value that earlier releases took from the file.
const earlierKey = "earlier"

// noteEarlierReading reads the file, which yamldoc has found to be within its limits, with the
// parser of those releases.
func noteEarlierReading(flags *pflag.FlagSet, file settingsFile) {
	var values map[string]any
	if earlieryaml.Unmarshal(file.raw, &values) != nil {
		return
	}
	for key := range values {
		if flags.Lookup(key) == nil {
			return // they refused the file
		}
	}
	for _, s := range file.settings {
		f := flags.Lookup(s.key)
		if sourceOf(f) != file.place(s) {
			continue
		}
		switch value, read := values[s.key]; {
		case !read:
			annotate(f, earlierKey, f.DefValue)
			annotate(f, ignoredKey, "")
		case value != nil:
			annotate(f, earlierKey, fmt.Sprint(value))
		}
	}
}

// ignoredKey is the annotation of a flag whose key in the file earlier releases did not see.
const ignoredKey = "ignored"

func earlierValue(f *pflag.Flag) string {
	if value := f.Annotations[earlierKey]; value != nil {
		return value[0]
	}
	return cli.Typed(f)
}

// keepEarlierNode points opts to the directory and the id that the node has been running with,
// and returns a warning for each. It only reads.
func keepEarlierNode(flags *pflag.FlagSet, opts *server.Options) (warnings []string, err error) {
	f := flags.Lookup("data-dir")
	earlier := cmp.Or(earlierValue(f), opts.DataDir)
	meant, _ := input.ExpandPath(cli.Typed(f)) // without a reading, the typed name exists
	meant = cmp.Or(meant, opts.DataDir)
	if info, err := os.Stat(earlier); err == nil && info.IsDir() && !sameFile(earlier, meant) {
		switch inEarlier := holdsNode(earlier); {
		case inEarlier && holdsNode(meant):
			return nil, fmt.Errorf("--data-dir: both %q and %q, which earlier releases took the setting for, hold a node: "+
				"move away the one that is not this node's", meant, earlier)
		case inEarlier:
			opts.DataDir = earlier
			warnings = append(warnings, fmt.Sprintf("--data-dir: the node stays in %q, which earlier releases took the setting for; "+
				"to use %q, stop the node and move the directory there", earlier, meant))
		default:
			opts.DataDir = meant
			warnings = append(warnings, fmt.Sprintf("--data-dir: using %q; %q, which earlier releases took the setting for, holds no node",
				meant, earlier))
		}
	}
	id, found, _ := identity.Load(opts.DataDir) // the start reports a damaged file
	earlierID := earlierValue(flags.Lookup("node-id"))
	if found && opts.NodeID != "" && opts.NodeID != id.Node && (earlierID == id.Node || earlierID == "") {
		warnings = append(warnings, fmt.Sprintf("--node-id: the node stays %q, since earlier releases misread %q; write node-id: %[1]q",
			id.Node, opts.NodeID))
		opts.NodeID = id.Node
	}
	return warnings, nil
}

// holdsNode also counts a directory whose identity is damaged.
func holdsNode(dir string) bool {
	_, found, err := identity.Load(dir)
	return found || err != nil
}

func sameFile(a, b string) bool {
	infoA, errA := os.Stat(a)
	infoB, errB := os.Stat(b)
	return errA == nil && errB == nil && os.SameFile(infoA, infoB)
}

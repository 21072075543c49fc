// Package logstore is `rollcall store`, which works on the data directory of a stopped node.
package logstore

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/raftnode/store"
)

// Command returns `rollcall store`.
func Command() *cobra.Command {
	parent := &cobra.Command{
		Use: "store", Short: "Work on the log store of a stopped node", GroupID: cli.GroupCluster,
		Args: cli.Args(), RunE: cli.Help,
	}
	parent.AddCommand(cli.Local(&cobra.Command{
		Use:   "convert DATA-DIR STORE",
		Short: "Move the Raft log to the store wal or bolt",
		Long: `Move the Raft log of a stopped node to another store: wal, which is faster, or bolt,
which older versions can read. Run it as the user that runs the node.

The command verifies and copies every entry, then switches in one step. It needs free
space for a second copy of the log and is safe to interrupt. The nodes of a cluster may use
different stores, so convert one node at a time.`,
		Example: "  rollcall store convert ./rollcall-data wal",
	}, convert))
	return parent
}

type conversion struct {
	From    store.Backend `json:"from"`
	To      store.Backend `json:"to"`
	Entries uint64        `json:"entries"`
}

func convert(ctx context.Context, s *cli.Session, args []string) (err error) {
	dir, result := args[0], conversion{To: store.Backend(args[1])}
	if err := result.To.Validate(); err != nil {
		return cli.Usagef("%v", err)
	}
	noted := time.Now()
	result.From, err = store.Convert(dir, result.To, func(copied, total uint64) error {
		result.Entries = copied
		if time.Since(noted) > time.Second {
			noted = time.Now()
			s.Note("copied %d of %d entries", copied, total)
		}
		return ctx.Err()
	})
	switch {
	case errors.Is(err, store.ErrLocked):
		return fmt.Errorf("%s is in use: stop the node first", dir)
	case err != nil:
		return err
	case result.From == result.To:
		return s.Done(result, "%s already uses %s", dir, result.To)
	}
	return s.Done(result, "moved %d log entries from %s to %s", result.Entries, result.From, result.To)
}

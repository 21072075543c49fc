package maintenance

import (
	"context"
	"errors"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"github.com/rollcall-io/rollcall/raftnode/store"
)

// Compaction bounds the log.
type Compaction struct {
	Store *store.Store
	// Interval, Bytes, TrailingLogs and TrailingBytes are the SnapshotInterval,
	// SnapshotBytes and so on of the node's options.
	Interval      time.Duration
	Bytes         uint64
	TrailingLogs  uint64
	TrailingBytes uint64
	Log           hclog.Logger
}

// Run bounds the log by bytes, where Raft counts entries only: a snapshot when
// enough bytes were appended since the last one, and fewer entries kept behind a
// snapshot when they are large. It returns when ctx ends.
func (c *Compaction) Run(ctx context.Context, r *raft.Raft) {
	tick := time.NewTicker(min(max(c.Interval/4, 50*time.Millisecond), 5*time.Second))
	defer tick.Stop()
	snapshot := c.Store.Snapshots.LastIndex()
	base := c.Store.Appended()
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
		bytes := c.Store.Appended()
		c.boundTrailing(r)
		if last := c.Store.Snapshots.LastIndex(); last != snapshot {
			// What came while it was made is not in it.
			snapshot, base = last, bytes-min(bytes, c.Store.After(last))
		}
		if bytes-base >= c.Bytes {
			base = bytes // one that fails is tried again after as many bytes more
			if err := r.Snapshot().Error(); err != nil && !errors.Is(err, raft.ErrNothingNewToSnapshot) {
				c.Log.Warn("snapshot failed", "err", err)
			}
		}
	}
}

// boundTrailing sets how many entries stay behind a snapshot: as many as configured, or
// as the newest that fit into TrailingBytes.
func (c *Compaction) boundTrailing(r *raft.Raft) {
	if c.TrailingBytes == 0 {
		return
	}
	want := c.TrailingLogs
	if entries, bounded := c.Store.Within(c.TrailingBytes); bounded {
		want = min(want, entries)
	}
	config := r.ReloadableConfig()
	// Small changes are not worth a reload.
	if config.TrailingLogs <= want && want-config.TrailingLogs <= want/8 || config.TrailingLogs > want && config.TrailingLogs-want <= want/8 {
		return
	}
	config.TrailingLogs = want
	if err := r.ReloadConfig(config); err != nil {
		c.Log.Warn("trailing logs were not changed", "want", want, "err", err)
	}
}

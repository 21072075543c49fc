package resume

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/registry/roster"
	"github.com/rollcall-io/rollcall/internal/system/clock"
	"github.com/rollcall-io/rollcall/raftnode/identity"
	"github.com/rollcall-io/rollcall/raftnode/member"
)

// recordInterval is how often the mark is written, and so how much a restarted node may lack.
const recordInterval = 500 * time.Millisecond

// State is the replicated state.
type State interface {
	FeatureLevel() uint32
	Members() roster.Roster
}

// Node is the running node.
type Node interface {
	Condition() roster.Condition
	// Lag is how old its state may be.
	Lag() time.Duration
}

// Options make a Keeper. All are needed.
type Options struct {
	Dir      string
	Identity *identity.Keeper
	Local    *member.Local
	FSM      *FSM
	State    State
	// Window is the longest downtime after which the node serves stale reads; 0 means never.
	Window time.Duration
	Wall   func() time.Time
	Log    hclog.Logger
}

// Keeper records how far a node has applied, and brings it back there. It is safe for concurrent use.
type Keeper struct {
	opts    Options
	earlier mark // of the last run; zero without one

	barred, salvaged atomic.Bool
}

// Open reads the mark of the last run. One that is missing or damaged only means that there is nothing to resume.
func Open(opts Options) *Keeper {
	k := &Keeper{opts: opts}
	if b, err := os.ReadFile(k.path()); err == nil {
		k.earlier = decodeMark(b, k.owner())
	}
	return k
}

func (k *Keeper) path() string { return filepath.Join(k.opts.Dir, markFile) }

func (k *Keeper) owner() string {
	id := k.opts.Identity.Identity()
	return id.Cluster + "/" + id.Incarnation
}

// Recorded is the owner and the mark that is on disk now, as a text to compare.
func (k *Keeper) Recorded() string {
	b, _ := os.ReadFile(k.path()) // a node that is alone has none
	return fmt.Sprintf("%s/%x", k.owner(), b)
}

// Bar notes that the others have gone on without this node, so that its last run no longer counts.
func (k *Keeper) Bar() { k.barred.Store(true) }

// Resume applies the log as far as the last run had applied it, and returns how old that state may be. The
// error says why the node must not serve it.
func (k *Keeper) Resume(ctx context.Context) (lag time.Duration, err error) {
	// A clock that went back says as little about the downtime as one that went ahead.
	down := k.opts.Wall().Sub(time.UnixMilli(k.earlier.servedMs)).Abs()
	switch {
	case k.earlier.index == 0:
		return 0, errors.New("it has no record of having served")
	case k.earlier.servedMs == 0 || k.barred.Load():
		return 0, errors.New("the others had gone on without it")
	case down > k.opts.Window:
		return 0, fmt.Errorf("it last served %v ago: restart it with a --stale-restart-window above that (now %v) to accept such old data",
			down.Round(time.Second), k.opts.Window)
	}
	if err := k.replay(ctx, k.earlier.index); err != nil {
		return 0, err
	}
	switch {
	case k.opts.State.FeatureLevel() < command.MinServingLevel:
		return 0, fmt.Errorf("its data is below feature level %d", command.MinServingLevel)
	case k.opts.State.Members().Get(k.opts.Local.Node).State == roster.Removed:
		return 0, errors.New("it was removed")
	}
	return max(down, k.opts.Wall().Sub(time.UnixMilli(k.earlier.contactMs))), nil
}

// Salvage applies the whole log, as a recovery would, on a node that serves nobody and is out of Raft until
// it stops. Its last entries may have been acknowledged although the node never heard that they were committed.
func (k *Keeper) Salvage(ctx context.Context) error {
	k.opts.FSM.taint()
	err := k.replay(ctx, k.opts.Local.Raft().LastIndex())
	k.salvaged.Store(err == nil)
	return err
}

// Salvaged reports whether Salvage has succeeded.
func (k *Keeper) Salvaged() bool { return k.salvaged.Load() }

// replay blocks for about as long as a start takes, unless the state has come that far. Raft must run.
func (k *Keeper) replay(ctx context.Context, last uint64) error {
	// Unlike the newest snapshot on disk, this one is in the state for certain.
	snapshot, err := strconv.ParseUint(k.opts.Local.Raft().Stats()["last_snapshot_index"], 10, 64)
	if err == nil {
		k.opts.FSM.skipTo(snapshot)
		err = k.opts.FSM.replay(ctx, last)
	}
	if err != nil {
		return fmt.Errorf("its log could not be applied: %w", err)
	}
	return nil
}

// Run records the progress of node until ctx ends. Without fellow members there is no need.
func (k *Keeper) Run(ctx context.Context, node Node) {
	failing := false
	for written := k.earlier; clock.Sleep(ctx, recordInterval); {
		next := k.next(written, node)
		if next == written || len(k.opts.Local.Others()) == 0 {
			continue
		}
		// Times alone are left to the kernel's writeback, so that an idle node does not keep its disk busy.
		err := k.write(next, next.index != written.index || next.servedMs == 0)
		if err == nil {
			written = next
		} else if !failing {
			k.opts.Log.Warn("a restart without a majority may serve older data, or none", "err", err)
		}
		failing = err != nil
	}
}

// next is the mark that follows m.
func (k *Keeper) next(m mark, node Node) mark {
	applied := k.opts.FSM.position.Applied() // before the condition: a salvage follows the end of the service
	switch condition := node.Condition(); {
	case condition.Serves():
		now, lag := k.opts.Wall(), node.Lag()
		return mark{index: applied, servedMs: now.UnixMilli(), contactMs: now.Add(-lag).UnixMilli()}
	case condition != roster.Starting || k.barred.Load():
		k.Bar()
		m.servedMs = 0
	}
	return m
}

func (k *Keeper) write(m mark, sync bool) error {
	f, err := os.OpenFile(k.path(), os.O_WRONLY|os.O_CREATE, 0o600)
	if err != nil {
		return err
	}
	if _, err = f.WriteAt(m.encode(k.owner()), 0); err == nil && sync {
		err = f.Sync()
	}
	return errors.Join(err, f.Close())
}

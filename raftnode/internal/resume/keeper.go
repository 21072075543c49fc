package resume

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/rollcall-io/rollcall/internal/clock"
	"github.com/rollcall-io/rollcall/raftnode/identity"
	"github.com/rollcall-io/rollcall/raftnode/member"
	"github.com/rollcall-io/rollcall/registry/command"
	"github.com/rollcall-io/rollcall/registry/roster"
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
	earlier mark        // of the last run; zero without one
	barred  atomic.Bool // see Bar

	loading sync.Mutex
	loaded  atomic.Bool
	failure error // of the replay, under loading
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

// Bar notes that the others have gone on without this node, so that its last run no longer counts.
func (k *Keeper) Bar() { k.barred.Store(true) }

// Resume is Load for a node that is to serve stale reads, and returns how old its state may be. The error
// says why it may not.
func (k *Keeper) Resume(ctx context.Context) (lag time.Duration, err error) {
	// A clock that went back says as little about the downtime as one that went ahead.
	down := k.opts.Wall().Sub(time.UnixMilli(k.earlier.servedMs)).Abs()
	switch {
	case k.earlier.index == 0:
		return 0, errNoMark
	case k.earlier.servedMs == 0 || k.barred.Load():
		return 0, errors.New("the others had gone on without it")
	case down > k.opts.Window:
		return 0, fmt.Errorf("it last served %v ago: restart it with a --stale-restart-window above that (now %v) to accept such old data",
			down.Round(time.Second), k.opts.Window)
	}
	if err := k.Load(ctx); err != nil {
		return 0, err
	}
	switch {
	case k.opts.State.FeatureLevel() < command.LevelRestore: // a restore is then applied before it is committed
		return 0, fmt.Errorf("that needs feature level %d", command.LevelRestore)
	case k.opts.State.Members().Get(k.opts.Local.Node).State == roster.Removed:
		return 0, errors.New("it was removed")
	}
	return max(down, k.opts.Wall().Sub(time.UnixMilli(k.earlier.contactMs))), nil
}

var errNoMark = errors.New("it has no record of having served")

// Load applies the log as far as the last run had applied it, once. Raft must run. It blocks for about as
// long as a start takes.
func (k *Keeper) Load(ctx context.Context) error {
	if k.earlier.index == 0 {
		return errNoMark
	}
	k.loading.Lock()
	defer k.loading.Unlock()
	if k.loaded.Load() || k.failure != nil {
		return k.failure
	}
	// Unlike the newest snapshot on disk, this one is in the state for certain.
	snapshot, err := strconv.ParseUint(k.opts.Local.Raft().Stats()["last_snapshot_index"], 10, 64)
	if err == nil {
		err = k.opts.FSM.replay(ctx, snapshot, k.earlier.index)
	}
	if err != nil {
		k.failure = fmt.Errorf("its log could not be applied: %w", err)
	}
	k.loaded.Store(err == nil)
	return k.failure
}

// Loaded reports whether the state holds at least what this node had applied when it last served.
func (k *Keeper) Loaded() bool { return k.loaded.Load() }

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
	switch condition := node.Condition(); {
	case condition.Serves():
		k.loaded.Store(true)
		now, lag := k.opts.Wall(), node.Lag()
		return mark{index: k.opts.FSM.position.Applied(), servedMs: now.UnixMilli(), contactMs: now.Add(-lag).UnixMilli()}
	case condition != roster.Starting || k.barred.Load():
		k.Bar()
		if m.index != 0 {
			m.index, m.servedMs = max(m.index, k.opts.FSM.position.Applied()), 0
		}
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

// Package authmode finds the account.AuthMode that is in force on a node, from the node's setting and the cluster's stored
// decision. On the leader it also makes that decision. Package anonymous says what a mode allows.
package authmode

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/registry/report"
	"github.com/rollcall-io/rollcall/internal/registry/roster"
	"github.com/rollcall-io/rollcall/internal/system/clock"
)

// followEvery is how soon a new decision reaches the data directory, and retryEvery how soon a failed write is repeated.
const followEvery, retryEvery = 200 * time.Millisecond, 10 * time.Second

// State is the applied state of this node.
type State interface {
	AuthMode() account.AuthMode
	FeatureLevel() uint32
}

// Cluster is this node among its members.
type Cluster interface {
	ID() string
	Condition() roster.Condition
	Members() []report.Member
	QueryPeers(ctx context.Context, topic string, payload []byte) map[string][]byte
	ProposeAsLeader(ctx context.Context, term uint64, c command.Command) (command.Result, error)
}

// Options make a Keeper. All are required.
type Options struct {
	DataDir string
	// Used says that Raft has run in DataDir before this start.
	Used bool
	// Setting is the node's --auth.
	Setting account.AuthMode
	// LoopbackOnly says that all client ports listen on loopback.
	LoopbackOnly bool
	// MaxLevel is the highest feature level that this node agrees to.
	MaxLevel uint32
	State    State
	Cluster  Cluster
	Log      hclog.Logger
}

// Keeper is safe for concurrent use.
type Keeper struct {
	opts Options
	// upgraded says that an earlier release wrote the data directory, and that it had no decision at this start.
	upgraded bool
	// noted is the account.AuthMode in the data directory's file.
	noted  atomic.Uint32
	noting sync.Mutex
}

// Open reads the data directory's file. It must precede Raft's first start, because it marks a new directory as this release's.
func Open(o Options) (*Keeper, error) {
	k := &Keeper{opts: o}
	if !o.Used {
		return k, writeFile(o.DataDir, account.AuthUnset)
	}
	noted, found, err := readFile(o.DataDir)
	k.upgraded = !found
	k.noted.Store(uint32(noted))
	return k, err
}

// Mode is the one in force, and never account.AuthUnset. Once the node serves, it takes no lock.
func (k *Keeper) Mode() account.AuthMode {
	if k.overrides() {
		return account.AuthOff
	}
	mode := max(k.decision(), k.opts.Setting)
	switch {
	case mode != account.AuthUnset:
		return mode
	case k.upgraded:
		return account.AuthOff
	}
	return account.AuthRemote
}

// overrides reports whether the node obeys its own --auth=false, whatever the cluster has decided. That is the way
// back from a lost password. Only a proxy on its machine can let others reach such a node.
func (k *Keeper) overrides() bool { return k.opts.Setting == account.AuthOff && k.opts.LoopbackOnly }

// decision is the cluster's, as far as this node knows. Until the node has caught up, its state may be from before the
// decision. The file then stands in for it. A new member has nothing in the file, so it assumes the worst.
func (k *Keeper) decision() account.AuthMode {
	stored := k.opts.State.AuthMode()
	noted := account.AuthMode(k.noted.Load())
	if stored == noted && noted != account.AuthUnset {
		return stored
	}
	condition := k.opts.Cluster.Condition()
	isNew := noted == account.AuthUnset && !k.upgraded
	switch {
	case condition == roster.Serving:
		return stored
	case !isNew || condition.Serves():
		return max(stored, noted)
	case stored != account.AuthUnset:
		return max(stored, account.AuthRemote)
	case len(k.opts.Cluster.Members()) > 1:
		return account.AuthOn
	}
	return account.AuthUnset // it knows nothing of a cluster yet, so it has nothing to show
}

// Run copies the cluster's decision into the data directory, and logs the mode. It returns when ctx ends.
func (k *Keeper) Run(ctx context.Context) {
	var logged account.AuthMode
	defer func() {
		if k.opts.State.AuthMode() > account.AuthMode(k.noted.Load()) && k.opts.Cluster.Condition().Serves() {
			_ = k.note() // the log has the decision too
		}
	}()
	for pause := followEvery; clock.Sleep(ctx, pause); {
		pause = followEvery
		if k.opts.Cluster.Condition() != roster.Serving {
			continue
		}
		if err := k.note(); err != nil {
			k.opts.Log.Warn("the cluster's decision on --auth is not copied into the data directory", "err", err)
			pause = retryEvery
		}
		if mode := k.Mode(); mode != logged {
			logged = mode
			k.logMode(mode)
		}
	}
}

// note copies the cluster's decision into the data directory. The node must have caught up.
func (k *Keeper) note() error {
	k.noting.Lock()
	defer k.noting.Unlock()
	stored := k.opts.State.AuthMode()
	if stored == account.AuthUnset || uint32(stored) == k.noted.Load() {
		return nil
	}
	if err := writeFile(k.opts.DataDir, stored); err != nil {
		return err
	}
	k.noted.Store(uint32(stored))
	return nil
}

func (k *Keeper) logMode(mode account.AuthMode) {
	log := k.opts.Log
	switch {
	case k.opts.Setting == account.AuthOff && mode != account.AuthOff:
		log.Warn("--auth=false takes effect once every member runs with it; until then this node asks for logins as the cluster does")
	case k.opts.Setting == account.AuthUnset && mode == account.AuthOff:
		log.Warn("other machines may do everything but administration without a login, as before: " +
			"set ROLLCALL_AUTH=false on all nodes to keep that after a rebuild, or ROLLCALL_AUTH=true to end it")
	case mode == account.AuthOff:
		log.Info("only administration from another machine needs a login")
	case mode == account.AuthRemote:
		log.Info("other machines need a login, and this machine needs none")
	default:
		log.Info("every caller needs a login")
	}
}

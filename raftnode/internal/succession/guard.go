package succession

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"github.com/rollcall-io/rollcall/raftnode/identity"
	"github.com/rollcall-io/rollcall/raftnode/member"
	"github.com/rollcall-io/rollcall/raftnode/mux"
)

// Configuration is the newest list of members that a node knows.
type Configuration interface{ Servers() []raft.Server }

// Options make a Guard. All but Join are needed.
type Options struct {
	Dir      string
	Identity *identity.Keeper
	Members  Configuration
	Join     []string
	Log      hclog.Logger
}

// Guard is one node's part on either side of a recovery. It is a mux.Referee, and safe for concurrent use.
type Guard struct {
	opts     Options
	replaced atomic.Pointer[replacement]
	ended    chan struct{}         // closed when replaced is set
	trial    atomic.Pointer[trial] // nil unless this node was recovered and has not served since
	halted   atomic.Pointer[error]
	callers  callers
}

// Open reads what earlier runs and a recovery have noted in the data directory.
func Open(opts Options) (*Guard, error) {
	g := &Guard{opts: opts, ended: make(chan struct{})}
	var ended replacement
	var open trial
	if err := errors.Join(load(opts.Dir, replacedFile, &ended), load(opts.Dir, recoveredFile, &open)); err != nil {
		return nil, err
	}
	switch own := opts.Identity.Cluster(); {
	case own != "" && own == ended.Cluster:
		g.end(ended)
	case slices.Contains(open.Clusters, own):
		g.trial.Store(&open)
		if r := open.rivalOf(own); r != nil {
			g.halt(rivalError(*r))
		}
	}
	return g, nil
}

// Halted returns an error that says what to do if this node must serve nobody, else nil. It takes no lock.
func (g *Guard) Halted() error {
	if reason := g.halted.Load(); reason != nil {
		return *reason
	}
	return nil
}

// Replaced is closed once a recovery is known to have replaced this node's cluster.
func (g *Guard) Replaced() <-chan struct{} { return g.ended }

// end reports whether r is the first replacement that this node hears of.
func (g *Guard) end(r replacement) bool {
	if !g.replaced.CompareAndSwap(nil, &r) {
		return false
	}
	g.halt(g.replacedError(r))
	close(g.ended)
	return true
}

func (g *Guard) halt(reason error) {
	g.halted.Store(&reason)
	g.opts.Log.Error("this node does not serve", "reason", reason)
}

func (g *Guard) replacedError(r replacement) error {
	return fmt.Errorf("this node's cluster %s was replaced by the recovered cluster %s: save what it holds with "+
		"`rollcall backup save --stale --addr NODE FILE` if you need it, then stop it, empty its data directory and start it "+
		"again; to go on with the old cluster instead, stop all nodes, empty the data directories of the recovered "+
		"cluster, delete %s on each old member and start them", r.Cluster, r.By, filepath.Join(g.opts.Dir, replacedFile))
}

// notice begins the refusal that ends a member of old. It is part of the peer protocol.
func notice(old string) string { return "cluster " + old + " was replaced by " }

// Refusal is the notice for a member of a cluster that is known to be replaced. A replaced node gives it to
// everybody: that takes it out of Raft, and reaches fellow members that cannot reach the recovered cluster.
func (g *Guard) Refusal(peer mux.Identity) error {
	own := g.opts.Identity.Identity()
	r := g.replaced.Load()
	if r == nil && g.trial.Load() == nil && replaces(own.Cluster, peer.Cluster) {
		r = &replacement{Cluster: peer.Cluster, By: own.Cluster}
	}
	if r == nil {
		return nil
	}
	// Older versions explain a refusal by its last words.
	return fmt.Errorf("%s%s; node %s is of cluster %s", notice(r.Cluster), r.By, own.Node, own.Cluster)
}

// Refused ends this node's service for good if a listed member has responded to its call with the notice.
func (g *Guard) Refused(address string, peer mux.Identity, reason string) {
	own := g.opts.Identity.Cluster()
	rest, noticed := strings.CutPrefix(reason, notice(own))
	by, _, _ := strings.Cut(rest, ";")
	if !noticed || !replaces(by, own) || !g.listed(address, peer.Node) {
		return
	}
	ended := replacement{Cluster: own, By: by}
	if !g.end(ended) {
		return
	}
	if err := save(g.opts.Dir, replacedFile, ended); err != nil {
		g.opts.Log.Error("after a restart this node will serve unless it reaches the recovered cluster", "err", err)
	}
}

// listed reports whether a member has this address, or has moved to it by the join list.
func (g *Guard) listed(address, node string) bool {
	return slices.ContainsFunc(g.opts.Members.Servers(), func(s raft.Server) bool {
		return string(s.Address) == address || member.NodeOf(s.ID) == node && slices.Contains(g.opts.Join, address)
	})
}

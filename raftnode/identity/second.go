package identity

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/internal/system/atomicfile"
	"github.com/rollcall-io/rollcall/raftnode/mux"
)

const (
	// secondFile marks the data directory of a second cluster. It holds that cluster's id and the
	// id of the older one.
	secondFile = "second-cluster"
	// foundedMark stands between the random part of a founded cluster's id and its time.
	foundedMark = "f0d0c1a5"
	randomChars = 12
)

// NewFoundedCluster is the id of a cluster that empty nodes form. Unlike the id of a recovered
// cluster it ends with the time, so that two clusters which meet know which came later.
func NewFoundedCluster(now time.Time) string {
	return fmt.Sprintf("%s%s%012x", randomHex(randomChars/2), foundedMark, max(0, now.UnixMilli()))
}

// IsFoundedAfter reports whether empty nodes have formed a cluster after a time. It is false for a recovered one.
func IsFoundedAfter(cluster string, t time.Time) bool {
	return foundedAt(cluster) > foundedAt(NewFoundedCluster(t))
}

// foundedAt is the time in a cluster id as a text that sorts. It is empty for a cluster that was
// recovered, or founded by an older version.
func foundedAt(cluster string) string {
	at, dated := strings.CutPrefix(cluster[min(len(cluster), randomChars):], foundedMark)
	if !dated {
		return ""
	}
	return at
}

// Meet looks at a peer that has proved itself and wants to reach target. If the peer is of an older
// cluster that has a member in this node's place, this node's cluster was founded on a lost disk:
// Second says so from then on, also after a restart.
func (k *Keeper) Meet(peer, target mux.Identity) {
	own := k.Identity()
	// A node without a given id gets another one with each empty directory.
	myPlace := target.Node == own.Node || k.opts.NodeID == ""
	if !myPlace || target.Incarnation == "" || target.Incarnation == own.Incarnation ||
		peer.Cluster == "" || foundedAt(peer.Cluster) >= foundedAt(own.Cluster) {
		return
	}
	reason := k.secondError(own.Cluster, peer.Cluster)
	if !k.second.CompareAndSwap(nil, &reason) {
		return
	}
	k.opts.Log.Error("this node stops serving", "caller", peer.Node, "reason", reason)
	err := atomicfile.WriteBytes(filepath.Join(k.opts.Dir, secondFile), 0o600, []byte(own.Cluster+" "+peer.Cluster+"\n"))
	if err = errors.Join(err, atomicfile.SyncDir(k.opts.Dir)); err != nil {
		k.opts.Log.Error("after a restart this node will serve until the older cluster calls again", "err", err)
	}
}

// Second returns an error that says what to do if this node is of a second cluster, else nil.
// It takes no lock.
func (k *Keeper) Second() error {
	if reason := k.second.Load(); reason != nil {
		return *reason
	}
	return nil
}

// loadSecond reads the mark of an earlier run. A recovery, which changes the cluster id, voids it.
func (k *Keeper) loadSecond() error {
	b, err := os.ReadFile(filepath.Join(k.opts.Dir, secondFile))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("read identity: %w", err)
	}
	if ids := strings.Fields(string(b)); len(ids) == 2 && ids[0] == k.id.Cluster {
		reason := k.secondError(ids[0], ids[1])
		k.second.Store(&reason)
		k.opts.Log.Error("this node does not serve", "reason", reason)
	}
	return nil
}

func (k *Keeper) secondError(own, older string) error {
	return fmt.Errorf("node is of a second cluster, %s, founded while it was a member of cluster %s: stop it, empty its "+
		"data directory and start it with --join naming the other members; to keep the new cluster instead, "+
		"stop the old members, delete %s and restart", own, older, filepath.Join(k.opts.Dir, secondFile))
}

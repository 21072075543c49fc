package identity

import (
	"errors"
	"fmt"
	"sync"
	"sync/atomic"

	"github.com/hashicorp/go-hclog"
)

// Store is the log store as far as it knows whose it is.
type Store interface {
	// Incarnation is the mark in it, empty in a fresh one; SetIncarnation makes it.
	Incarnation() (string, error)
	SetIncarnation(string) error
	// HasState tells whether there is anything that Raft wrote.
	HasState() (bool, error)
}

// Options make a Keeper.
type Options struct {
	// Dir is the data directory.
	Dir string
	// NodeID is the id that the node is to have; empty: the one in Dir, or one made up.
	NodeID string
	// Clustered tells whether there are other nodes to get lost state from.
	Clustered bool
	Store     Store
	Log       hclog.Logger
}

// Keeper holds the identity of a node that runs. Its methods are safe for concurrent use.
type Keeper struct {
	opts   Options
	second atomic.Pointer[error] // see Second

	mu sync.Mutex
	id Identity
}

// Open finds out who this node is: the identity of the data directory, checked against
// the options and against the mark in the log store, or a fresh one, which it writes. The
// error is one of files, or says what does not fit.
func Open(opts Options) (*Keeper, error) {
	id, found, err := Load(opts.Dir)
	if err != nil {
		return nil, err
	}
	mark, err := opts.Store.Incarnation()
	if err != nil {
		return nil, err
	}
	has, err := opts.Store.HasState()
	if err != nil {
		return nil, err
	}
	if id, err = choose(opts, id, found, mark, has); err != nil {
		return nil, err
	}
	if err := Save(opts.Dir, id); err != nil {
		return nil, err
	}
	k := &Keeper{opts: opts, id: id}
	if err := k.loadSecond(); err != nil {
		return nil, err
	}
	return k, nil
}

// choose is the identity kept in the directory, if it fits the options, the mark in the
// log store and whether there is Raft state; else a fresh one or an error.
func choose(o Options, id Identity, found bool, mark string, has bool) (Identity, error) {
	switch {
	case !found && (has || mark != ""):
		return id, fmt.Errorf("data directory %s has raft state but no identity file", o.Dir)
	case !found:
		id = Identity{Format: Format, Node: o.NodeID, Incarnation: NewIncarnation()}
		if id.Node == "" {
			id.Node = NewNode()
		}
	case o.NodeID != "" && o.NodeID != id.Node:
		return id, fmt.Errorf("data directory %s belongs to node %s, not to %s", o.Dir, id.Node, o.NodeID)
	case mark != "" && mark != id.Incarnation:
		return id, fmt.Errorf("data directory %s is mixed: identity of incarnation %s, raft state of %s", o.Dir, id.Incarnation, mark)
	case id.Started && mark == "":
		// The Raft state was lost, and with it the votes given: a new incarnation, which
		// joins and never forms a cluster.
		if !o.Clustered {
			return id, fmt.Errorf("data directory %s lost its raft state, and there is no other node to get it from", o.Dir)
		}
		o.Log.Warn("raft state is gone, joining anew", "node", id.Node, "cluster", id.Cluster)
		id.Incarnation, id.Started = NewIncarnation(), false
	}
	return id, nil
}

// Identity is the present identity.
func (k *Keeper) Identity() Identity {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.id
}

// Cluster is the cluster's id as far as this node knows.
func (k *Keeper) Cluster() string { return k.Identity().Cluster }

// Persist marks store and directory before Raft runs for the first time.
func (k *Keeper) Persist() error {
	k.mu.Lock()
	defer k.mu.Unlock()
	if err := k.opts.Store.SetIncarnation(k.id.Incarnation); err != nil {
		return err
	}
	if k.id.Started {
		return nil
	}
	k.id.Started = true
	return Save(k.opts.Dir, k.id)
}

// ErrOtherCluster says that the directory and the log are of two clusters.
var ErrOtherCluster = errors.New("data directory and log are of two clusters")

// SetCluster keeps the cluster's id in the directory, so that a node of another cluster is
// refused from its first word. The error matches ErrOtherCluster when there is one already
// and it is another; else the id was not written.
func (k *Keeper) SetCluster(id string) error {
	k.mu.Lock()
	defer k.mu.Unlock()
	switch k.id.Cluster {
	case id:
		return nil
	case "":
	default:
		return fmt.Errorf("%w: data directory %s belongs to cluster %s, the log to %s", ErrOtherCluster, k.opts.Dir, k.id.Cluster, id)
	}
	k.id.Cluster = id
	return Save(k.opts.Dir, k.id)
}

// Encrypted reports whether SetEncrypted was ever called for this directory.
func (k *Keeper) Encrypted() bool { return k.Identity().Format == formatEncrypted }

// SetEncrypted keeps in the directory that no member of the cluster speaks plain text.
func (k *Keeper) SetEncrypted() error {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.id.Format == formatEncrypted {
		return nil
	}
	k.id.Format = formatEncrypted
	return Save(k.opts.Dir, k.id)
}

package cluster

import "github.com/rollcall-io/rollcall/internal/testkit/harness"

// Dir is the node's data directory.
func (n *Node) Dir() string { return n.dir }

// MountDisk gives a node that has not run yet a file system of its own, in memory, with this many free bytes.
// Nothing unmounts it, so the caller must have a mount namespace of its own.
func (n *Node) MountDisk(free uint64) error { return harness.MountDisk(n.dir, free) }

// LeaveFree resizes the disk from MountDisk so that it has this many free bytes.
func (n *Node) LeaveFree(free uint64) error { return harness.LeaveFree(n.dir, free) }

package raftnode

import "fmt"

// LastRun names the last run on the data directory that has ended: the one before Open, and this one once Stop has
// succeeded. A run of any version in which the node serves clients changes it, as does a recovery. It is empty if it
// cannot be read.
func (n *Node) LastRun() string {
	name, _ := n.endedRun.Load().(string)
	return name
}

// nameRun needs an open store on which Raft does not run. A node that is alone writes no mark, but begins a term at each start.
func (n *Node) nameRun() string {
	const termKey = "CurrentTerm" // Raft's
	term, err := n.store.Stable.GetUint64([]byte(termKey))
	if err != nil {
		return ""
	}
	last, err := n.store.Log.LastIndex()
	if err != nil {
		return ""
	}
	return fmt.Sprintf("%s/%d/%d", n.lastRun.Recorded(), term, last)
}

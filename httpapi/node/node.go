// Package node shows the node that is asked: its place among the members, its log and its
// machine. It starts no goroutines.
package node

import (
	"github.com/rollcall-io/rollcall/internal/registry/report"
)

// Cluster tells of the members of the cluster. It is safe for concurrent use.
type Cluster interface {
	// NodeID is the id of this node.
	NodeID() string
	// Members are all nodes of the cluster.
	Members() []report.Member
}

// Self is this node among the members. Before the node knows the membership it is a
// member without addresses.
func Self(h Cluster) report.Member {
	id := h.NodeID()
	for _, m := range h.Members() {
		if m.ID == id {
			return m
		}
	}
	return report.Member{ID: id, State: report.MemberStarting}
}

// Package member names the members of a cluster to Raft, and holds what a node knows of
// itself as one of them. It starts no goroutine.
//
// To Raft a member is its node id together with its incarnation. A node whose disk was
// wiped is so another server than before: nobody counts its vote under the old name,
// and connections that are meant for the old incarnation never reach the new one.
package member

import (
	"fmt"
	"strings"

	"github.com/hashicorp/raft"

	"github.com/rollcall-io/rollcall/internal/codec/peerpb"
	"github.com/rollcall-io/rollcall/raftnode/mux"
)

// ServerID is the name of a member to Raft. Node ids have no slash, so the two parts come
// apart again.
func ServerID(node, incarnation string) raft.ServerID {
	return raft.ServerID(node + "/" + incarnation)
}

// Split takes a ServerID apart.
func Split(id raft.ServerID) (node, incarnation string) {
	node, incarnation, _ = strings.Cut(string(id), "/")
	return node, incarnation
}

// NodeOf is the node id in a ServerID.
func NodeOf(id raft.ServerID) string {
	node, _ := Split(id)
	return node
}

// IdentityOf is a member as the peer port names it.
func IdentityOf(id raft.ServerID) mux.Identity {
	node, incarnation := Split(id)
	return mux.Identity{Node: node, Incarnation: incarnation}
}

// Find is the server of an id in a configuration.
func Find(servers []raft.Server, id raft.ServerID) (raft.Server, bool) {
	for _, s := range servers {
		if s.ID == id {
			return s, true
		}
	}
	return raft.Server{}, false
}

// ValidNodeID tells whether a node may have an id: 1 to 64 of letters, digits and . _ -
func ValidNodeID(id string) bool {
	if id == "" || len(id) > 64 {
		return false
	}
	for _, c := range []byte(id) {
		if !(c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' || c >= '0' && c <= '9' || c == '.' || c == '_' || c == '-') {
			return false
		}
	}
	return true
}

// IDOf is the server id of a member in a message, which may be nil.
func IDOf(m *peerpb.Member) raft.ServerID { return ServerID(m.GetId(), m.GetIncarnation()) }

// Duplicate is the error for a process whose identity another one, at address, is using.
func Duplicate(node, address string) error {
	return fmt.Errorf("node %s already runs at %s on a copy of the same data directory: "+
		"keep that one, and give the second an empty directory and another --node-id", node, address)
}

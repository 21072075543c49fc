package raftnode

import (
	"sync"

	"github.com/hashicorp/raft"

	"github.com/rollcall-io/rollcall/raftnode/member"
)

// takenAddrs remembers the members that have announced another member's address as their own. Only a leader can change
// the configuration, and none is elected unless Raft finds them there. The zero value is ready and safe for concurrent use.
type takenAddrs struct {
	mu sync.Mutex
	by map[raft.ServerID]raft.ServerAddress
}

// note takes a node's announcement. Any other new address must be in the join list, or a stray copy of a member could vote.
func (t *takenAddrs) note(local *member.Local, id raft.ServerID, address raft.ServerAddress) {
	_, isMember := member.Find(local.Servers(), id)
	holder, configured := local.At(address)
	if !isMember || !configured {
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.by == nil {
		t.by = map[raft.ServerID]raft.ServerAddress{}
	}
	delete(t.by, id)
	if holder != id {
		t.by[id] = address
	}
}

// pending returns the addresses that the configuration has yet to learn, and forgets the others.
func (t *takenAddrs) pending(servers []raft.Server) (addresses []string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for id, address := range t.by {
		s, isMember := member.Find(servers, id)
		if isMember && s.Address != address {
			addresses = append(addresses, string(address))
		} else {
			delete(t.by, id)
		}
	}
	return addresses
}

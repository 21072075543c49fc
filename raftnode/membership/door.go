package membership

import (
	"context"
	"errors"
	"time"

	"github.com/hashicorp/raft"

	"github.com/rollcall-io/rollcall/internal/registry/roster"
	"github.com/rollcall-io/rollcall/raftnode/member"
	"github.com/rollcall-io/rollcall/raftnode/mux"
)

// sweepInterval is how often connections of removed members are looked for.
const sweepInterval = 500 * time.Millisecond

// Door keeps removed members from the peer port. Its methods are safe for concurrent use.
type Door struct {
	Local   *member.Local
	Members func() roster.Roster
}

// Admit refuses a connection of a removed member, with the words that let it back.
//
// A node without a leader takes Raft connections all the same: its records may be old, and the
// member may have been allowed back and lead now. Raft itself gives no vote to a server
// outside the configuration.
func (d Door) Admit(kind mux.Kind, peer mux.Identity) error {
	if !d.excludes(peer) || kind == mux.Raft && d.leader() == "" {
		return nil
	}
	return errors.New(roster.Refusal(peer.Node))
}

// excludes is false while the configuration still has the member, since the quorum may need
// it, and for the leader, which knows better than these records.
func (d Door) excludes(peer mux.Identity) bool {
	if d.Members().Get(peer.Node).State != roster.Removed {
		return false
	}
	id := member.ServerID(peer.Node, peer.Incarnation)
	_, configured := member.Find(d.Local.Servers(), id)
	return !configured && id != d.leader()
}

func (d Door) leader() (id raft.ServerID) {
	if r := d.Local.Raft(); r != nil {
		_, id = r.LeaderWithID()
	}
	return id
}

// Run closes the connections that members opened before their removal, until ctx ends.
func (d Door) Run(ctx context.Context, m *mux.Mux) {
	tick := time.NewTicker(sweepInterval)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
			m.Disconnect(d.excludes)
		}
	}
}

package failover

import (
	"context"
	"errors"
	"syscall"

	"github.com/hashicorp/raft"

	"github.com/rollcall-io/rollcall/internal/codec/peerpb"
	"github.com/rollcall-io/rollcall/raftnode/member"
	"github.com/rollcall-io/rollcall/raftnode/mux"
	"github.com/rollcall-io/rollcall/raftnode/transport"
)

// PeerPort is the Network of a real node.
type PeerPort struct {
	Mux   *mux.Mux
	Peers *transport.Peers
}

// Refuses dials the member. A timeout, an unreachable host or a failed handshake is no
// refusal: none of them shows that the process is gone.
func (p PeerPort) Refuses(ctx context.Context, s raft.Server) bool {
	conn, err := p.Mux.Dial(ctx, mux.RPC, string(s.Address), member.IdentityOf(s.ID))
	if err == nil {
		conn.Close()
	}
	return errors.Is(err, syscall.ECONNREFUSED)
}

// Ask queries the member on Topic. It fails at once without a connection.
func (p PeerPort) Ask(ctx context.Context, s raft.Server) ([]byte, error) {
	client, err := p.Peers.Client(string(s.Address))
	if err != nil {
		return nil, err
	}
	resp, err := client.Ask(ctx, &peerpb.AskRequest{Topic: Topic})
	return resp.GetAnswer(), err
}

// StatusOf reads the Status of r, which is nil before Raft runs.
func StatusOf(r *raft.Raft, busy bool) Status {
	if r == nil {
		return Status{}
	}
	address, id := r.LeaderWithID()
	return Status{
		State: r.State(), Term: r.CurrentTerm(), LastIndex: r.LastIndex(),
		Leader: raft.Server{ID: id, Address: address}, Contact: r.LastContact(), Busy: busy,
	}
}

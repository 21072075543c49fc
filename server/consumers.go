package server

import (
	"encoding/json"
	"path/filepath"
	"time"

	"github.com/rollcall-io/rollcall/internal/observe/consumers"
	"github.com/rollcall-io/rollcall/internal/observe/mistakes"
	"github.com/rollcall-io/rollcall/server/internal/reach"
	"github.com/rollcall-io/rollcall/server/internal/stopfile"
)

// slowestReturn is what the slowest SDK may need beyond the session TTL to subscribe again: Python does so every 30 s.
const slowestReturn = time.Minute

// comeBack is how long a client may need to find another node, and so how long a node remembers a consumer.
func (o Options) comeBack() time.Duration { return o.SessionTTL + slowestReturn }

func (o Options) newConsumerMemory() *consumers.Memory {
	return consumers.NewMemory(o.comeBack(), cacheBytes(consumers.DefaultBytes, smallCacheParts))
}

// newReach builds what asks the members about their consumers.
func (n *Node) newReach() *reach.Reach {
	o := reach.Options{
		Node: n.raft, State: n.state, Changes: n.watches, Memory: n.consumers, ComeBack: n.opts.comeBack(), CutOff: n.cutOff,
		Incarnation: n.raft.Status().Incarnation, Restarted: n.raft.HadState(),
		Standing: n.state.Inspector(), Fallbacks: n.state.Inspector(), Mirrors: n.state.Inspector(),
		Timeline: n.inspector(), Now: n.raft.Now, WallClock: n.opts.wallClock,
		Leads: func() bool { leader, _, _ := n.raft.Leader(); return leader == n.raft.ID() },
	}
	o.Returning = n.sessions.Returning
	o.IsProxy = n.opts.isProxy()
	o.Claims = func() []mistakes.Claim { return n.claims(mistakes.Claims{}) }
	if n.grpc != nil {
		o.Port = n.grpc.Roster()
	}
	return reach.New(o)
}

func (o Options) consumersFile() string { return filepath.Join(o.DataDir, "consumers") }

// loadConsumers takes over what a clean stop has left. No client may have been served yet.
func (n *Node) loadConsumers() {
	in, err := stopfile.Take(n.opts.consumersFile(), n.raft.LastRun())
	if !n.raft.HadState() {
		return
	}
	if err == nil {
		err = n.reach.Load(in)
	}
	if err != nil {
		n.log.Info("the consumers of the last run are unknown, so propagation checks give them time to reconnect", "time", n.opts.comeBack(), "cause", err)
	}
}

// saveConsumers follows a clean stop that began at the given time. A failure only makes waits longer.
func (n *Node) saveConsumers(stopped time.Time) {
	if !n.raft.HadState() {
		return
	}
	err := stopfile.Write(n.opts.consumersFile(), n.raft.LastRun(), func(out *json.Encoder) error { return n.reach.Save(out, stopped) })
	if err != nil {
		n.log.Info("the consumers are not saved for the next start", "cause", err)
	}
}

// cutOff reports whether this node has been without a leader for so long that it must send its subscribers away: soon
// the majority, if there is one, no longer waits for them. That lasts until it has caught up, since a leader's first heartbeat brings no entries.
func (n *Node) cutOff() bool {
	return n.leaderless() > n.opts.SessionTTL || n.wasCutOff.Load() && !n.catchUp.Current()
}

package server

import (
	"github.com/rollcall-io/rollcall/httpapi/native/view"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/protocol/gather"
	"github.com/rollcall-io/rollcall/internal/registry/report"
)

// status puts together what the parts know of this node.
func (n *Node) status() report.NodeStatus {
	r, k := n.raft.Status(), n.monitor.Status()
	s := report.NodeStatus{
		ID: r.ID, ClusterID: r.ClusterID, Version: n.opts.Version, State: r.State, Leader: r.Leader, Term: r.Term,
		Condition: n.raft.Condition().String(),
		Applied:   r.Applied, Snapshot: r.SnapshotIndex, LagMs: r.Lag.Milliseconds(), FreeDisk: r.FreeDisk, Members: r.Members,
		Leases: report.LeaseStatus{
			Leading: k.Leading, Total: k.Leases, Unhealthy: k.Unhealthy, Silent: k.Silent,
			Storm: k.Storm, Held: k.StormHeld, Groups: k.StormGroups, CompensatedMs: k.Compensated.Milliseconds(), Kept: k.BufferedBeats,
		},
	}
	if err := n.raft.Ready(); err != nil {
		s.NotReady = err.Error()
	}
	c := n.sessions.Status()
	s.Sessions = report.SessionStatus{Total: c.Sessions, Own: c.Own, Fenced: c.Fenced, Silent: c.Silent}
	if n.grpc != nil {
		s.GRPC = new(n.grpc.Roster().Status())
	}
	s.FeatureLevel, s.LevelWaitsFor = n.state.FeatureLevel(), n.raft.Membership().LevelWaitsFor()
	s.AwaitsImport = n.configs.AwaitsImport()
	s.Protection = string(n.configs.Protection())
	_, s.Diverged = n.state.Diverged()
	s.Services, s.Instances = n.state.Counts()
	return s
}

// openQuestions leaves out those about the cluster once others have joined this node.
func (n *Node) openQuestions() (open []apiv1.Question) {
	for _, q := range n.opts.Questions {
		if q.Topic != apiv1.AboutCluster || len(n.raft.Status().Members) < 2 {
			open = append(open, q)
		}
	}
	return open
}

func (n *Node) statusTopic() gather.Topic[struct{}, apiv1.Status] {
	return topicOf(n, "node status", func(struct{}) apiv1.Status {
		s := view.Status(n.status())
		s.Questions = n.openQuestions()
		return s
	})
}

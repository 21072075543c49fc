// Package view converts values of the domain to the wire types of the native API. Its functions
// are pure, and their results hold no secret.
package view

import (
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry/report"
)

func sessionsOf(s report.SessionStatus) apiv1.Sessions {
	a := apiv1.Sessions{Total: s.Total, Own: s.Own, Fenced: s.Fenced}
	for _, n := range s.Silent {
		a.Silent = append(a.Silent, apiv1.SilentNode{Node: n.Node, Epoch: n.Epoch, AgeMs: n.Age.Milliseconds()})
	}
	return a
}

func leasesOf(l report.LeaseStatus) apiv1.Leases {
	a := apiv1.Leases{
		Leading: l.Leading, Total: l.Total, Unhealthy: l.Unhealthy, Silent: l.Silent, Storm: l.Storm, Held: l.Held,
		CompensatedMs: l.CompensatedMs, Kept: l.Kept,
	}
	for _, g := range l.Groups {
		a.Groups = append(a.Groups, apiv1.StormGroup(g))
	}
	return a
}

// Status converts the status of a node.
func Status(st report.NodeStatus) apiv1.Status {
	a := apiv1.Status{
		ID: st.ID, ClusterID: st.ClusterID, Version: st.Version, Ready: st.NotReady == "", NotReady: st.NotReady,
		Condition: st.Condition, State: st.State, Leader: st.Leader, Term: st.Term, Applied: st.Applied, Snapshot: st.Snapshot,
		LagMs: st.LagMs, FreeDisk: st.FreeDisk, Diverged: st.Diverged, Services: st.Services, Instances: st.Instances,
		FeatureLevel: st.FeatureLevel, LevelWaitsFor: st.LevelWaitsFor, AwaitsImport: st.AwaitsImport,
		Protection: apiv1.Protection(st.Protection),
		Members:    make([]apiv1.StatusMember, 0, len(st.Members)), Leases: leasesOf(st.Leases),
		Sessions: sessionsOf(st.Sessions), GRPC: grpcOf(st.GRPC),
	}
	for _, m := range st.Members {
		a.Members = append(a.Members, memberOf(m))
	}
	return a
}

func memberOf(m report.Member) apiv1.StatusMember {
	return apiv1.StatusMember{ID: m.ID, Address: m.Address, PeerAddress: m.PeerAddress, State: m.State,
		Leader: m.Leader, Voter: m.Voter}
}

func grpcOf(g *report.GRPCStatus) *apiv1.GRPCPort {
	if g == nil {
		return nil
	}
	return &apiv1.GRPCPort{
		Connections: g.Connections, Subscriptions: g.Subscriptions, Clients: g.Clients,
		Pushes: g.Pushes, Acked: g.Acked, AckMeanMs: float64(g.AckMean.Microseconds()) / 1000, Ended: g.Ended,
	}
}

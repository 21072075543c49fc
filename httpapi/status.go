package httpapi

import (
	"encoding/json"
	"fmt"

	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/registry/report"
)

// statusRoutes are the routes of the status.
func (s *Server) statusRoutes() []request.Route {
	return []request.Route{request.Get("/api/v1/status", request.Figures, s.status)}
}

// statusAnswer is a node's status on the wire.
type statusAnswer struct {
	ID        string         `json:"id"`
	ClusterID string         `json:"clusterId"`
	Version   string         `json:"version"`
	Ready     bool           `json:"ready"`
	NotReady  string         `json:"notReady,omitempty"`
	State     string         `json:"state"`
	Leader    string         `json:"leader"`
	Term      uint64         `json:"term"`
	Applied   uint64         `json:"applied"`
	Snapshot  uint64         `json:"snapshot"`
	LagMs     int64          `json:"lagMs"`
	FreeDisk  uint64         `json:"freeDiskBytes"`
	Diverged  bool           `json:"diverged"`
	Services  int            `json:"services"`
	Instances int            `json:"instances"`
	Members   []memberAnswer `json:"members"`
	Leases    leaseAnswer    `json:"leases"`
	Sessions  sessionAnswer  `json:"sessions"`
}

type sessionAnswer struct {
	Total  int                `json:"total"`
	Own    int                `json:"own"`
	Fenced bool               `json:"fenced"`
	Silent []silentNodeAnswer `json:"silent,omitempty"`
}

// silentNodeAnswer is one start of a node that does not renew its sessions.
type silentNodeAnswer struct {
	Node  string `json:"node"`
	Epoch uint64 `json:"epoch"`
	AgeMs int64  `json:"ageMs"`
}

func sessionsOf(s report.SessionStatus) sessionAnswer {
	a := sessionAnswer{Total: s.Total, Own: s.Own, Fenced: s.Fenced}
	for _, n := range s.Silent {
		a.Silent = append(a.Silent, silentNodeAnswer{n.Node, n.Epoch, n.Age.Milliseconds()})
	}
	return a
}

type memberAnswer struct {
	ID          string `json:"id"`
	Address     string `json:"address"`
	PeerAddress string `json:"peerAddress"`
	State       string `json:"state"`
	Leader      bool   `json:"leader"`
	Voter       bool   `json:"voter"`
}

type leaseAnswer struct {
	Leading       bool               `json:"leading"`
	Total         int                `json:"total"`
	Unhealthy     int                `json:"unhealthy"`
	Silent        int                `json:"silent"`
	Storm         bool               `json:"storm"`
	Held          int                `json:"held"`
	Groups        []stormGroupAnswer `json:"groups,omitempty"`
	CompensatedMs int64              `json:"compensatedMs"`
	Kept          int                `json:"kept"`
}

// stormGroupAnswer are leases that fell silent together: by service, address, network or
// cluster.
type stormGroupAnswer struct {
	By     string `json:"by"`
	Name   string `json:"name,omitempty"`
	Leases int    `json:"leases"`
}

func leasesOf(l report.LeaseStatus) leaseAnswer {
	a := leaseAnswer{
		Leading: l.Leading, Total: l.Total, Unhealthy: l.Unhealthy, Silent: l.Silent, Storm: l.Storm, Held: l.Held,
		CompensatedMs: l.CompensatedMs, Kept: l.Kept,
	}
	for _, g := range l.Groups {
		a.Groups = append(a.Groups, stormGroupAnswer(g))
	}
	return a
}

// status is GET /api/v1/status: this node as it sees itself and the others. It is
// answered in every state of the node, always with 200: whether all is well is for the
// caller to judge.
func (s *Server) status(r *request.Context) error {
	st := s.opts.Status()
	a := statusAnswer{
		ID: st.ID, ClusterID: st.ClusterID, Version: st.Version, Ready: st.NotReady == "", NotReady: st.NotReady,
		State: st.State, Leader: st.Leader, Term: st.Term, Applied: st.Applied, Snapshot: st.Snapshot,
		LagMs: st.LagMs, FreeDisk: st.FreeDisk, Diverged: st.Diverged, Services: st.Services, Instances: st.Instances,
		Members: make([]memberAnswer, 0, len(st.Members)), Leases: leasesOf(st.Leases), Sessions: sessionsOf(st.Sessions),
	}
	for _, m := range st.Members {
		a.Members = append(a.Members, memberOf(m))
	}
	body, err := json.Marshal(a)
	if err != nil {
		return fmt.Errorf("encode status: %w", err)
	}
	return r.JSON(append(r.Buffer(), body...))
}

func memberOf(m report.Member) memberAnswer {
	return memberAnswer{ID: m.ID, Address: m.Address, PeerAddress: m.PeerAddress, State: m.State, Leader: m.Leader, Voter: m.Voter}
}

package operator

import (
	"github.com/rollcall-io/rollcall/httpapi/encode"
	"github.com/rollcall-io/rollcall/httpapi/form"
	"github.com/rollcall-io/rollcall/httpapi/node"
	"github.com/rollcall-io/rollcall/httpapi/request"
)

// nodeRoutesUnder are the operator routes that show or set something of the node that is
// asked.
func (h *Operator) nodeRoutesUnder(prefix string) []request.Route {
	return []request.Route{
		request.Get(prefix+"/cluster/state", request.Shared, h.clusterState),
		request.Get(prefix+"/distro/server", request.Reads, h.responsibleServer),
		request.Get(prefix+"/distro/status", request.Shared, h.distroStatus),
		request.Get(prefix+"/server/status", request.Shared, h.reportStatus),
		request.Put(prefix+"/log", request.AdminWrite, h.operatorLog),
		request.Get(prefix+"/push/state", request.RoutineReads, h.pushState),
	}
}

// clusterState is GET /operator/cluster/state: this node as a Raft peer. Nacos' own two
// countdowns have no counterpart and are 0; voteFor is the leader's address.
func (h *Operator) clusterState(r *request.Context) error {
	self := node.Self(h.Cluster)
	leader, term, leads := h.Cluster.Leader()
	state := "FOLLOWER"
	switch {
	case leads:
		state = "LEADER"
	case leader == "":
		state = "CANDIDATE"
	}
	b := encode.AppendString(append(r.Buffer(), `{"ip":`...), self.Address)
	for _, m := range h.Cluster.Members() {
		if m.ID == leader && m.Address != "" {
			b = encode.AppendString(append(b, `,"voteFor":`...), m.Address)
		}
	}
	b = encode.AppendInt(append(b, `,"term":`...), int64(term))
	b = encode.AppendString(append(b, `,"leaderDueMs":0,"heartbeatDueMs":0,"state":`...), state)
	return r.JSON(append(b, '}'))
}

// responsibleServer is GET /operator/distro/server. Every node answers everything, so
// the node that is asked is as responsible as any.
func (h *Operator) responsibleServer(r *request.Context) error {
	key, err := form.RequiredServiceUnchecked(r)
	if err != nil {
		return err
	}
	if h.Reader.Service(key) == nil {
		return request.Illegal("service not found")
	}
	b := encode.AppendString(append(r.Buffer(), `{"responsibleServer":`...), node.Self(h.Cluster).Address)
	return r.JSON(append(b, '}'))
}

// distroStatus is GET /operator/distro/status: the members, for the action `view` alone.
func (h *Operator) distroStatus(r *request.Context) error {
	if r.Optional("action", "view") != "view" {
		return r.JSON(append(r.Buffer(), "{}"...))
	}
	b := append(r.Buffer(), `{"status":`...)
	return r.JSON(append(encode.AppendMembers(b, h.Cluster.Members(), ""), '}'))
}

// reportStatus is GET /operator/server/status, by which old Nacos servers told each other
// that they live. It is `ok` and changes nothing.
func (h *Operator) reportStatus(r *request.Context) error {
	if _, err := r.Required("serverStatus"); err != nil {
		return err
	}
	return r.OK()
}

// operatorLog is PUT /operator/log.
func (h *Operator) operatorLog(r *request.Context) error {
	if err := node.SetLogLevel(r, h.Logger); err != nil {
		return err
	}
	return r.OK()
}

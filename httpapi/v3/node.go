package v3

import (
	"slices"
	"strconv"
	"strings"

	"github.com/rollcall-io/rollcall/httpapi/encode"
	"github.com/rollcall-io/rollcall/httpapi/envelope"
	"github.com/rollcall-io/rollcall/httpapi/node"
	"github.com/rollcall-io/rollcall/httpapi/request"
	v2 "github.com/rollcall-io/rollcall/httpapi/v2"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/report"
)

// nacosVersion is the release whose API this package follows.
const nacosVersion = "3.0.3"

// memberStates are the states that Nacos knows for a member.
var memberStates = []string{
	report.MemberUp, report.MemberDown, report.MemberStarting, report.MemberSuspicious, "ISOLATION",
}

// Node answers the routes of probes, members, switches and metrics.
type Node struct {
	Console  *v2.Console
	Operator *v2.Operator
}

// Routes are the routes of the node.
func (h *Node) Routes() []request.Route {
	return []request.Route{
		request.Get(corePath+"/state", request.Shared, h.state),
		request.Get(corePath+"/state/liveness", request.Probe, envelope.OK),
		request.Get(corePath+"/state/readiness", request.Probe, h.readiness),
		request.Get(request.V3Prefix+"console/health/liveness", request.Probe, envelope.OK),
		request.Get(request.V3Prefix+"console/health/readiness", request.Probe, h.readiness),
		request.Get(corePath+"/cluster/node/self", request.Shared, h.Console.Self),
		request.Get(corePath+"/cluster/node/list", request.Shared, h.members),
		request.Put(corePath+"/cluster/lookup", request.AdminWrite, lookup),
		request.Get(adminPath+"/client/distro", request.Shared, h.responsible),
		request.Get(adminPath+"/ops/switches", request.Shared, h.Operator.Switches),
		request.Put(adminPath+"/ops/switches", request.AdminWrite, h.Operator.SetSwitch),
		request.Get(adminPath+"/ops/metrics", request.Shared, h.Operator.Metrics),
		request.Put(adminPath+"/ops/log", request.AdminWrite, h.setLogLevel),
	}
}

func (h *Node) state(r *request.Context) error {
	mode := "standalone"
	if len(h.Console.Cluster.Members()) > 1 {
		mode = "cluster"
	}
	return envelope.Data(r, map[string]any{
		"version": nacosVersion, "startup_mode": mode, "function_mode": nil, // null means naming and configurations
		"auth_enabled": strconv.FormatBool(r.NeedsLogin()),
	})
}

// readiness fails with 503, where Nacos answers 200 with an error code: probes read the status.
func (h *Node) readiness(r *request.Context) error {
	if h.Console.Cluster.Ready() != nil {
		return registry.ErrNotReady
	}
	return envelope.OK(r)
}

// members lists the members in a `state` whose address starts with `address`.
func (h *Node) members(r *request.Context) error {
	state := r.Optional("state", "")
	if state != "" && !slices.Contains(memberStates, strings.ToUpper(state)) {
		return refuse(envelope.CodeIllegalState, "Illegal state: "+request.Shorten(state))
	}
	members := slices.DeleteFunc(slices.Clone(h.Console.Cluster.Members()), func(m report.Member) bool {
		return state != "" && !strings.EqualFold(m.State, state)
	})
	return r.JSON(append(encode.AppendMembers(envelope.Begin(r), members, r.Optional("address", "")), '}'))
}

// lookup would switch between a member file and an address server. It explains why it cannot.
func lookup(r *request.Context) error {
	if !given(r, "type") {
		return missingField("type")
	}
	return registry.Invalid("type", r.Optional("type", ""),
		"members are kept by Raft: change them with `rollcall members`")
}

// responsible names the node that serves a client. Every node serves all, so it is this one.
func (h *Node) responsible(r *request.Context) error {
	if err := bound(r, "ip", "port"); err != nil {
		return err
	}
	return envelope.Data(r, map[string]string{"responsibleServer": node.Self(h.Console.Cluster).Address})
}

// setLogLevel ignores a request for a log that this server does not have, as Nacos does.
func (h *Node) setLogLevel(r *request.Context) error {
	err := bound(r, "logName", "logLevel")
	if err == nil && node.HasLog(r.Optional("logName", "")) {
		err = node.SetLogLevel(r, h.Console.Logger)
	}
	if err != nil {
		return err
	}
	return envelope.OK(r)
}

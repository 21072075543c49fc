// Package operator answers the routes of operators of Nacos 1: metrics, switches, members
// and the state of the node that is asked. It starts no goroutines.
package operator

import (
	"context"
	"slices"
	"strings"

	"github.com/hashicorp/go-hclog"

	"github.com/rollcall-io/rollcall/httpapi/clients"
	"github.com/rollcall-io/rollcall/httpapi/encode"
	"github.com/rollcall-io/rollcall/httpapi/node"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/notify"
	"github.com/rollcall-io/rollcall/internal/registry/report"
)

// Operator answers the routes of operators.
type Operator struct {
	// Reader reads the state of this node.
	Reader Reader
	// Writer commits commands.
	Writer request.Proposer
	// Cluster tells of this node and its cluster.
	Cluster Cluster
	Pusher  PushCounter
	// CountClients counts who registers and subscribes.
	CountClients func(context.Context) clients.Counts
	// CPU is the share of the machine's processors in use, -1 where it cannot be told.
	CPU func() float64
	// Logger is the log of this node.
	Logger hclog.Logger
}

// Reader reads the state of this node. It is safe for concurrent use and does not
// block.
type Reader interface {
	// Service is the service of a key, nil when there is none.
	Service(registry.ServiceKey) *registry.Service
	// Counts are the numbers of services and of instances.
	Counts() (services, instances int)
	// Switches are the replicated settings.
	Switches() registry.Switches
}

// Cluster tells where this node stands in its cluster. It is safe for concurrent
// use.
type Cluster interface {
	node.Cluster
	// Leader is the present leader, "" when none is known; self tells whether this
	// node is it.
	Leader() (id string, term uint64, self bool)
}

// PushCounter counts UDP pushes. It is safe for concurrent use.
type PushCounter interface {
	// Counts are the pushes of all nodes; reset sets them to zero after reading. It waits
	// for other nodes, as long as ctx at most.
	Counts(ctx context.Context, reset bool) notify.PushCounts
}

// Routes are the routes of operators, under two names each.
func (h *Operator) Routes() []request.Route {
	return slices.Concat(h.routesUnder(request.NamingPrefix+"/operator"), h.routesUnder(request.NamingPrefix+"/ops"),
		h.nodeRoutesUnder(request.NamingPrefix+"/operator"), h.nodeRoutesUnder(request.NamingPrefix+"/ops"))
}

func (h *Operator) routesUnder(prefix string) []request.Route {
	return []request.Route{
		request.Get(prefix+"/metrics", request.Shared, h.operatorMetrics),
		request.Get(prefix+"/servers", request.Shared, h.operatorServers),
		request.Get(prefix+"/switches", request.Shared, h.switches),
		request.Put(prefix+"/switches", request.AdminWrite, h.setSwitch),
	}
}

// operatorMetrics is GET /operator/metrics. Clients look at status alone: UP on every
// node that can serve reads, leader or not. The client counts of Nacos 2 need a scan of all
// instances, so they come only with onlyStatus=false.
func (h *Operator) operatorMetrics(r *request.Context) error {
	services, instances := h.Reader.Counts()
	b := encode.AppendInt(append(r.Buffer(), `{"status":"UP","serviceCount":`...), int64(services))
	b = encode.AppendInt(append(b, `,"instanceCount":`...), int64(instances))
	b = encode.AppendInt(append(b, `,"raftNotifyTaskCount":0,"responsibleServiceCount":`...), int64(services))
	b = encode.AppendInt(append(b, `,"responsibleInstanceCount":`...), int64(instances))
	// Nacos 2 takes every value but "true" for false; 1.4 ignores the parameter.
	if !strings.EqualFold(r.Optional("onlyStatus", "true"), "true") {
		b = appendClientCounts(b, h.CountClients(r.Context()))
	}
	b = encode.AppendDouble(append(b, `,"cpu":`...), h.CPU())
	b = encode.AppendDouble(append(b, `,"load":`...), node.LoadAverage())
	b = encode.AppendDouble(append(b, `,"mem":`...), node.MemoryUsed())
	return r.JSON(append(b, '}'))
}

func appendClientCounts(b []byte, n clients.Counts) []byte {
	b = encode.AppendInt(append(b, `,"subscribeCount":`...), int64(n.Subscriptions))
	b = encode.AppendInt(append(b, `,"clientCount":`...), int64(n.Clients))
	b = encode.AppendInt(append(b, `,"connectionBasedClientCount":`...), int64(n.Connections))
	b = encode.AppendInt(append(b, `,"ephemeralIpPortClientCount":`...), int64(n.Ephemeral))
	b = encode.AppendInt(append(b, `,"persistentIpPortClientCount":`...), int64(n.Persistent))
	return encode.AppendInt(append(b, `,"responsibleClientCount":`...), int64(n.Responsible))
}

// operatorServers is GET /operator/servers: the members of the cluster in Nacos' shape;
// healthy=true leaves out those that are not UP. A member whose client address is not
// known yet is left out too: clients take their server list from here, and a peer port
// in it would cost them a request for each visit.
func (h *Operator) operatorServers(r *request.Context) error {
	healthy, err := r.BoundFlag("healthy")
	if err != nil {
		return err
	}
	b := append(r.Buffer(), `{"servers":[`...)
	first := true
	for _, m := range h.Cluster.Members() {
		if m.Address == "" || healthy && m.State != report.MemberUp {
			continue
		}
		if !first {
			b = append(b, ',')
		}
		first = false
		b = encode.AppendMember(b, m)
	}
	return r.JSON(append(b, "]}"...))
}

// Package readers records which lists the clients of the HTTP routes have got. It starts no goroutines.
package readers

import (
	"net/http"
	"net/netip"
	"strings"

	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/observe/consumers"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// subscribedHeader marks a read of a client that is known by its gRPC subscription or its watch. Its value is
// newlySubscribed in the first such read after polls.
const subscribedHeader, newlySubscribed = "X-Rollcall-Subscribed", "new"

// Readers is safe for concurrent use.
type Readers struct {
	Memory *consumers.Memory
	// CutOff reports whether this node has long been without a leader.
	CutOff func() bool
}

// Poller is the identity of a client that asks for no pushes.
func Poller(r *request.Context, key registry.ServiceKey, clusters string) consumers.Identity {
	ip, _ := netip.ParseAddr(r.ClientAddress()) // a test's request may have none
	agent, _ := r.AgentHeader()
	return consumers.Identity{
		Protocol: consumers.HTTP, Service: key, Clusters: clusters, Addr: netip.AddrPortFrom(ip.Unmap(), 0), Agent: agent, App: r.Optional("app", ""),
	}
}

// Note records the outcome of a request for the list of a service, which is nil if it does not exist. It returns err.
func (rs *Readers) Note(r *request.Context, id consumers.Identity, service *registry.Service, err error) error {
	switch {
	case r.Gin.Request.Method == http.MethodHead:
	case len(r.Gin.Request.Header[subscribedHeader]) > 0:
		if err == nil && r.Gin.GetHeader(subscribedHeader) == newlySubscribed {
			rs.Memory.EndPolls(id, consumers.ListOf(service))
		} else if err == nil {
			rs.Memory.Reread(id, consumers.ListOf(service))
		}
	case err != nil:
		rs.Memory.Missed(id, consumers.Refused)
	default:
		rs.Memory.Read(id, consumers.ListOf(service))
		rs.Memory.Allow(id)
		if id.Protocol == consumers.UDP && strings.HasPrefix(r.Gin.GetHeader("Client-Version"), "rollcall-go:") {
			rs.Memory.MarkNative(id)
		}
	}
	return err
}

// Deregisters records a request to deregister an address of a service, which may be nil, if it comes from the client
// that has registered it. Whether the request succeeds shows later, in the client's instances.
func (rs *Readers) Deregisters(r *request.Context, service *registry.Service, address registry.Address) {
	if service == nil {
		return
	}
	in, caller := service.Instance(address), r.Origin.Clean()
	if in != nil && in.Origin != nil && in.Origin.Addr == caller.Addr && in.Origin.Agent == caller.Agent {
		rs.Memory.Deregistered(in, r.Optional("app", ""))
	}
}

var errCutOff = registry.ErrNotReady.Because("this node has long been without a leader: ask another, or keep the list that you have")

// TurnAway is the error for a subscriber that must not get this node's list, which may be older than one that it has from the
// majority. The Java SDK then tries its other nodes, and keeps its list if all fail.
func (rs *Readers) TurnAway(r *request.Context, id consumers.Identity) error {
	if id.Protocol == consumers.UDP && rs.CutOff() && r.Agent().Kind == request.AgentJava && rs.Memory.TurnAway(id) {
		return errCutOff
	}
	return nil
}

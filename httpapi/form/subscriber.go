package form

import (
	"net/netip"

	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/notify"
)

// goPacket is what the Go client 1.x reads of a datagram.
const goPacket = 4024

// PushNames are the parameters in which a client says where it listens for pushes.
type PushNames struct{ IP, Port string }

// The names of both APIs.
var (
	PushNamesV1 = PushNames{IP: "clientIP", Port: "udpPort"}
	PushNamesV2 = PushNames{IP: "ip", Port: "port"}
)

// Subscriber is the client of a list request as a subscriber; wanted tells that it asks
// for pushes with a port and is of a kind that understands them.
func Subscriber(r *request.Context, key registry.ServiceKey, clusters string, names PushNames) (sub notify.Subscriber, wanted bool, err error) {
	text := r.Optional(names.Port, "")
	if text == "" {
		return sub, false, nil
	}
	port, err := request.Integer(text)
	if err != nil {
		return sub, false, err
	}
	header, agent := r.AgentHeader()
	if port <= 0 || port > 65535 || !agent.Pushable() {
		return sub, false, nil
	}
	ip, named, found := pushTarget(r, names.IP)
	if !found {
		return sub, false, nil
	}
	sub = notify.Subscriber{
		Service: key, Clusters: clusters, Addr: netip.AddrPortFrom(ip, uint16(port)),
		Agent: header, App: r.Optional("app", ""), Grouped: agent.Grouped(), Named: named,
	}
	if agent.Kind == request.AgentGo {
		sub.MaxPacket = goPacket
	}
	return sub, true, nil
}

// pushTarget is where the client listens: what the parameter names, or where the request came from when
// that is no address of a single host (some clients send the text of an error there).
// named tells that it is not where the request came from.
func pushTarget(r *request.Context, param string) (ip netip.Addr, named, found bool) {
	peer, err := netip.ParseAddrPort(r.Gin.Request.RemoteAddr)
	from := peer.Addr().Unmap()
	if ip, err := netip.ParseAddr(registry.BareIP(r.Optional(param, ""))); err == nil && single(ip) {
		return ip.Unmap(), ip.Unmap() != from, true
	}
	return from, false, err == nil
}

// single tells whether an address names one host: what is sent to many is never ours.
func single(ip netip.Addr) bool {
	return !ip.IsUnspecified() && !ip.IsMulticast() && ip.Unmap() != netip.AddrFrom4([4]byte{255, 255, 255, 255})
}

package clients

import (
	"net/netip"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/notify"
)

// Rows keeps the first of the subscribers that Nacos shows as one row of /service/subscribers:
// those with the same service, agent, application and address. The address of a gRPC client has
// no port there, so the connections of one application on one host are one row.
func Rows(list []notify.Subscriber) []notify.Subscriber {
	type row struct {
		service              registry.ServiceKey
		addr                 netip.AddrPort
		clientIP, agent, app string
	}
	var kept []notify.Subscriber
	seen := make(map[row]bool, len(list))
	for _, s := range list {
		r := row{s.Service, s.Addr, s.ClientIP, s.Agent, s.App}
		if s.Connection != "" {
			r.addr = netip.AddrPortFrom(s.Addr.Addr(), 0)
		}
		if !seen[r] {
			seen[r], kept = true, append(kept, s)
		}
	}
	return kept
}

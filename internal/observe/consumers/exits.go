package consumers

import (
	"net/netip"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/notify"
)

// deregistrationBytes bounds the deregistrations. A poller whose deregistration finds no room is waited for as usual.
const deregistrationBytes = 512 << 10

// Process is what the polls of an HTTP client have in common with its registrations.
type Process struct{ Host, Agent string }

// ProcessesOf are those that an instance may belong to: a client is known by the address that it connects from, or
// with UDP by the one that it reports.
func ProcessesOf(in *registry.Instance) []Process {
	if in.Origin == nil {
		return nil
	}
	return []Process{{in.Origin.Addr, in.Origin.Agent}, {registry.BareIP(in.IP), in.Origin.Agent}}
}

// Process is that of a consumer.
func (id *Identity) Process() Process {
	if id.ClientIP != "" {
		return Process{id.ClientIP, id.Agent}
	}
	return Process{id.Addr.Addr().String(), id.Agent}
}

// Deregistered records that an HTTP client has deregistered an instance that it had registered itself. app may be empty.
func (m *Memory) Deregistered(in *registry.Instance, app string) {
	for _, p := range ProcessesOf(in) {
		ip, err := netip.ParseAddr(p.Host)
		if m != nil && err == nil {
			m.deregistrations.Read(Identity{Protocol: HTTP, Addr: netip.AddrPortFrom(ip.Unmap(), 0), Agent: p.Agent, App: app}, List{})
		}
	}
}

// Deregistrations lists the clients that Deregistered has recorded from a time on.
func (m *Memory) Deregistrations(since int64) (found []Sign) {
	m.deregistrations.Each(&Query{SubscriberQuery: notify.SubscriberQuery{AllNamespaces: true}}, func(c Consumer) {
		if c.Holds.At >= since {
			found = append(found, Sign{Process: c.Process(), App: c.App, At: c.Holds.At})
		}
	})
	return found
}

// mayHaveExited reports whether a poller has missed two polls.
func (c *Consumer) mayHaveExited(now time.Time) bool { return c.polls() && c.missed(2, now) }

// endedWith reports whether a deregistration is the last that was heard of a poller. One that came before a poll was no
// exit. One that came long after the last poll is that of another process on the same host.
func (c *Consumer) endedWith(deregistration Sign) bool {
	return deregistration.fits(c) && deregistration.At >= c.Requests[0] && time.Duration(deregistration.At-c.Heard) <= c.Interval()+burst
}

// closedWith reports whether a deregistration belongs to the exit that closed a watch. One from long afterwards is that of
// another process on the same host.
func (c *Consumer) closedWith(deregistration Sign) bool {
	return c.Closed && deregistration.fits(c) && time.Duration(deregistration.At-c.Left) <= usualPoll
}

package udp

import (
	"net/netip"
	"time"
)

const (
	// StrangerBurst is how many bytes are sent to a network none of whose addresses has
	// acknowledged anything, StrangerRate how many more each second. A client behind a proxy
	// acknowledges within milliseconds; who was named by somebody else never does.
	StrangerBurst = 512 << 10
	StrangerRate  = 8 << 10
	// strangerRefill is how long a used up allowance takes to be whole again.
	strangerRefill = StrangerBurst / StrangerRate * time.Second
)

// Strangers bound what is sent to addresses that are not those from which their subscribers
// asked: a client may name any address, and a few queries would make a node flood it. They
// are counted by network, so that a neighbour is no fresh start. They
// are for one goroutine at a time.
type Strangers struct{ left map[netip.Prefix]*allowance }

// allowance is what may still be sent, in bytes, as of a time.
type allowance struct {
	bytes float64
	at    time.Time
}

// NewStrangers are without anybody.
func NewStrangers() Strangers { return Strangers{make(map[netip.Prefix]*allowance)} }

// network is what counts as one stranger: 256 IPv4 addresses, or the network of one IPv6 host.
func network(ip netip.Addr) netip.Prefix {
	bits := 64
	if ip.Is4() {
		bits = 24
	}
	p, _ := ip.WithZone("").Prefix(bits) // fails for a wrong length alone
	return p
}

// Allow takes a packet off what may be sent to the address.
func (s Strangers) Allow(ip netip.Addr, length int, now time.Time) bool {
	key := network(ip)
	a := s.left[key]
	if a == nil {
		a = &allowance{StrangerBurst, now}
		s.left[key] = a
	}
	a.bytes = min(StrangerBurst, a.bytes+max(0, now.Sub(a.at).Seconds())*StrangerRate)
	a.at = now
	if a.bytes < float64(length) {
		return false
	}
	a.bytes -= float64(length)
	return true
}

// Heard notes an acknowledgement: somebody there wants to hear of us.
func (s Strangers) Heard(ip netip.Addr) { delete(s.left, network(ip)) }

// Sweep forgets those whose allowance is whole again.
func (s Strangers) Sweep(now time.Time) {
	for key, a := range s.left {
		if now.Sub(a.at) > strangerRefill {
			delete(s.left, key)
		}
	}
}

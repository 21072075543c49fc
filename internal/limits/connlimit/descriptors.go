package connlimit

// Descriptors that are kept from clients, whatever their number.
const (
	// reserved are for the log and its snapshots, the listeners, the connections of peers
	// and what is looked at before it is refused.
	reserved = 80
	// leastProbes and mostProbes bound those of the probes of instances.
	leastProbes, mostProbes = 8, 256
	// probeShare is the part of all descriptors that probes may have.
	probeShare = 8
	// leastClients is what clients have at least: with so few descriptors nothing is sure.
	leastClients = 16
)

// Share tells how the descriptors of a process are shared out.
type Share struct {
	// Clients is how many connections clients may have.
	Clients int
	// Probes is how many probes of instances may be under way.
	Probes int
}

// Shares are the shares of clients and probes, of which clients and probes are wanted, out of
// so many descriptors; 0 for no limit.
func Shares(descriptors uint64, clients, probes int) Share {
	if descriptors == 0 || descriptors > 1<<30 {
		return Share{Clients: clients, Probes: probes}
	}
	n := int(descriptors)
	s := Share{Probes: min(probes, max(leastProbes, min(n/probeShare, mostProbes)))}
	s.Clients = min(clients, max(leastClients, n-reserved-s.Probes))
	return s
}

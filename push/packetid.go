package push

// packetID is the lastRefTime of a packet with the list of some stamp. An acknowledgement names nothing else.
type packetID struct{ id, stamp int64 }

// nextPacketID is the list's stamp, unless one of the clients may still acknowledge another list with that id.
// Services that change together have the same stamp, and the acknowledgement of one must not count for another that was lost.
func (p *Pusher) nextPacketID(targets []*subscriber, stamp int64) int64 {
	p.mu.Lock()
	defer p.mu.Unlock()
	taken := map[int64]bool{}
	for _, sub := range targets {
		for _, other := range p.byAddr[sub.Addr] {
			if other.packet.id >= stamp && (other.Service != sub.Service || other.Clusters != sub.Clusters || other.packet.stamp != stamp) {
				taken[other.packet.id] = true
			}
		}
	}
	id := stamp
	for taken[id] {
		id++
	}
	for _, sub := range targets {
		sub.packet = packetID{id, stamp}
	}
	return id
}

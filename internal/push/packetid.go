package push

// packetID is the lastRefTime of a packet with the list of some stamp. An acknowledgement names nothing else.
type packetID struct{ id, stamp int64 }

// rememberedPackets is by how many later pushes one may be overtaken and still be recognized. Those that overtake
// it are at least responseHeadStart apart.
const rememberedPackets = 4

// nextPacketID is the list's stamp, or else above every id that one of the clients has had for another list.
// Services that change together have the same stamp, and the acknowledgement of one must not count for another that was lost.
func (p *Pusher) nextPacketID(targets []*subscriber, stamp int64) int64 {
	p.mu.Lock()
	defer p.mu.Unlock()
	last, id, again := targets[0].packet, stamp, true
	for _, sub := range targets {
		id, again = max(id, p.lastID[sub.Addr]+1), again && sub.packet == last
	}
	if again && last.stamp == stamp {
		return last.id
	}
	for _, sub := range targets {
		copy(sub.earlier[1:], sub.earlier[:])
		sub.earlier[0] = sub.packet.id
		if sub.packet = (packetID{id, stamp}); p.byAddr[sub.Addr] != nil {
			p.lastID[sub.Addr] = id
		}
	}
	return id
}

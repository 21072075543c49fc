package push

import (
	"net/netip"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/internal/observe/consumers"
	"github.com/rollcall-io/rollcall/internal/push/schedule"
	"github.com/rollcall-io/rollcall/internal/push/udp"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// view is what a packet depends on beside the service.
type view struct {
	clusters string
	grouped  bool
}

// deliver sends the present state of a service to those of its subscribers that do not
// have it. One that waits for its last push counts as told, or slow acknowledgements would keep the merge window from growing.
func (p *Pusher) deliver(t *schedule.Topic, service *registry.Service, since time.Time) (told bool) {
	shown := service
	if shown == nil {
		shown = gone(t.Key(), p.opts.State.DeletedStamp())
	}
	groups, othersIn, behind := p.targets(t.Key(), service)
	told = behind
	if othersIn > 0 {
		p.headStarts.Go(func() { p.resumeAfter(othersIn, t.Key()) })
	}
	for v, targets := range groups {
		packet, err := udp.Packet(p.opts.Renderer.PushList(shown, v.clusters, v.grouped), p.nextPacketID(targets, shown.Stamp))
		if err != nil {
			p.metrics.dropEncode.Add(float64(len(targets)))
			p.opts.Logger.Error("push packet", "service", t.Key().String(), "err", err)
			continue
		}
		told = p.send(packet, targets, shown, since) || told
	}
	return told
}

// resumeAfter waits for the end of a head start, or of Run.
func (p *Pusher) resumeAfter(wait time.Duration, key registry.ServiceKey) {
	select {
	case <-time.After(wait):
		p.schedule.Resume(key)
	case <-p.stopped:
	}
}

// gone stands for a service that does not exist any more: empty, with a stamp that is not
// below the last one that it had.
func gone(k registry.ServiceKey, stamp int64) *registry.Service {
	return &registry.Service{Key: k, ServiceSpec: registry.ServiceSpec{Selector: registry.Selector{Type: registry.SelectorNone}}, Stamp: stamp}
}

// targets groups the subscribers of a service that need its present state, and returns how long
// it is until those that have just queried or had a push may get it too. behind says that one waits for its last push.
func (p *Pusher) targets(key registry.ServiceKey, service *registry.Service) (groups map[view][]*subscriber, othersIn time.Duration, behind bool) {
	deleted, enabled := p.opts.State.DeletedStamp(), p.opts.State.Switches().PushEnabled
	if !enabled {
		return nil, 0, false
	}
	groups = make(map[view][]*subscriber)
	p.mu.Lock()
	defer p.mu.Unlock()
	t := p.topics[key]
	if t == nil {
		return nil, 0, false
	}
	now := time.Now()
	for sub := range t.subs {
		if !sub.wants(service, deleted) {
			continue
		}
		forOrder := sub.keepOrder(service, now)
		behind = behind || forOrder > 0
		wait := max(sub.headStart(service, now), forOrder)
		if wait > 0 {
			othersIn = max(othersIn, wait)
			continue
		}
		v := view{sub.Clusters, sub.Grouped}
		groups[v] = append(groups[v], sub)
	}
	return groups, othersIn, behind
}

// send gives a packet to all who share it. Acknowledgements are awaited before the packet
// is out, or a quick one would come to nobody.
func (p *Pusher) send(packet []byte, targets []*subscriber, shown *registry.Service, since time.Time) (sent bool) {
	now := time.Now()
	for _, sub := range p.expect(packet, targets, shown, now) {
		if len(packet) > udp.MaxDatagram {
			p.metrics.dropTooLong.Inc()
			continue
		}
		if err := p.socket.Send(packet, sub.Addr); err != nil {
			p.notSent(sub, now)
			p.metrics.dropSocket.Inc()
			continue
		}
		sent = true
		p.metrics.sent.Inc()
		p.metrics.commitToSent.Observe(time.Since(since).Seconds())
	}
	return sent
}

// notSent takes back that a packet was handed to the network.
func (p *Pusher) notSent(sub *subscriber, now time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if sub.waits.at.Equal(now) {
		sub.waits.sends--
	}
}

// expect notes what is about to be told, and that an acknowledgement is to come. None is
// awaited of a client that cannot read so long a packet. Those that must be told nothing,
// since too much went to their address for no answer, are left out of what it returns.
func (p *Pusher) expect(packet []byte, targets []*subscriber, shown *registry.Service, now time.Time) []*subscriber {
	p.mu.Lock()
	defer p.mu.Unlock()
	kept := targets[:0]
	for _, sub := range targets {
		if sub.Named && !p.named.Allow(sub.Addr.Addr(), len(packet), now) {
			sub.stopWaiting(p.metrics.unacked)
			p.metrics.dropStranger.Inc()
			continue
		}
		kept = append(kept, sub)
		retry := sub.waits.overdue && !sub.again && shown.Stamp <= sub.told
		if !retry {
			p.total.Add(1)
		}
		sub.again = false
		sub.told, sub.empty = max(sub.told, shown.Stamp), shown.Len() == 0
		sends := 1
		if retry {
			sends += sub.waits.sends
			sub.waits = waiting{}
		}
		sub.stopWaiting(p.metrics.superseded)
		if fits(len(packet), sub.MaxPacket) {
			sub.waits = waiting{stamp: sub.packet.id, list: consumers.ListOf(shown), at: now, retried: retry, sends: sends}
		} else {
			p.opts.Consumers.Missed(consumers.Subscribed(sub.Subscriber), consumers.Oversized)
		}
	}
	return kept
}

func fits(length, limit int) bool {
	return length <= udp.MaxDatagram && (limit == 0 || length <= limit)
}

// acknowledged takes one datagram of a client.
func (p *Pusher) acknowledged(b []byte, from netip.AddrPort) {
	now := time.Now()
	stamp, ok := udp.ParseAck(b)
	if !ok {
		p.metrics.ackBad.Inc()
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, sub := range p.byAddr[from] {
		if w := sub.waits; !w.at.IsZero() && w.stamp == stamp {
			p.metrics.sentToAcked.Observe(now.Sub(w.at).Seconds())
			p.metrics.acked.Inc()
			p.opts.Consumers.Acknowledged(consumers.Subscribed(sub.Subscriber), w.list)
			sub.waits, sub.acked, sub.lost = waiting{}, true, false
			p.named.Heard(from.Addr())
			if w.blocks {
				p.schedule.Resume(sub.Service)
			}
			return
		}
	}
	p.metrics.ackUnknown.Inc()
	p.repairOvertaken(from, stamp, now)
}

// repairOvertaken pushes the present list again if a client has acknowledged an earlier packet after the last one.
// The network has then swapped them, and Java 1.x would keep the older list until its next poll. It needs mu.
func (p *Pusher) repairOvertaken(client netip.AddrPort, id int64, now time.Time) {
	for _, sub := range p.byAddr[client] {
		settled := sub.waits.at.IsZero()
		if i := slices.Index(sub.earlier[:], id); i >= 0 && id != 0 && settled {
			sub.earlier[i] = 0
			sub.again = true
			p.schedule.Mark(sub.topic.Topic, now)
		}
	}
}

package memnet

import (
	"bytes"
	"time"
)

// transit is what a stream's writer has sent and its link has not delivered. The stream's lock guards it.
type transit struct {
	packets []packet
	bytes   int
	busy    time.Time // until when a slow link sends earlier packets
	arrival *time.Timer
}

// packet carries bytes, or with none the end of the stream.
type packet struct {
	data []byte
	due  time.Time
}

// send puts bytes on their way, or with nil the end of the stream.
func (s *stream) send(data []byte) {
	l := s.route.get()
	if l == (Link{}) && len(s.transit.packets) == 0 {
		s.deliver(data)
		return
	}
	t, leaves := &s.transit, time.Now()
	if l.BytesPerSecond > 0 {
		if t.busy.After(leaves) {
			leaves = t.busy
		}
		leaves = leaves.Add(time.Duration(len(data)) * time.Second / time.Duration(l.BytesPerSecond))
		t.busy = leaves
	}
	t.packets, t.bytes = append(t.packets, packet{bytes.Clone(data), leaves.Add(l.travel())}), t.bytes+len(data)
	if len(t.packets) == 1 {
		s.advance()
	}
}

func (s *stream) deliver(data []byte) {
	if data == nil {
		s.ended, s.back.abandoned = true, true
		s.back.changed.Broadcast()
	}
	s.unread.Write(data)
	s.changed.Broadcast()
}

// advance delivers the packets that are due, in order, and sets a timer for the next.
func (s *stream) advance() {
	t := &s.transit
	for len(t.packets) > 0 && !s.route.get().Drop {
		p := t.packets[0]
		if wait := time.Until(p.due); wait > 0 {
			if t.arrival == nil {
				t.arrival = time.AfterFunc(wait, s.arrive)
			} else {
				t.arrival.Reset(wait)
			}
			return
		}
		t.packets, t.bytes = t.packets[1:], t.bytes-len(p.data)
		s.deliver(p.data)
	}
}

func (s *stream) arrive() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.advance()
}

// relink applies a changed link. What is on its way is sent again.
func (s *stream) relink() {
	l := s.route.get()
	if l.Reset {
		s.broken, s.back.broken = true, true
		s.back.changed.Broadcast()
	}
	s.transit.busy = time.Time{}
	for i := range s.transit.packets {
		s.transit.packets[i].due = time.Now().Add(l.travel())
	}
	s.advance()
}

// end follows the writer's close. Nobody sends again what a link is dropping.
func (s *stream) end() {
	if s.route.get().Drop {
		s.transit.packets, s.transit.bytes = nil, 0
	}
	s.send(nil)
}

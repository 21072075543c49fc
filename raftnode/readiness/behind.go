package readiness

import "time"

const (
	// minDoubt is the least time for which a node must see the others go on before it stops serving.
	minDoubt = 3 * time.Second
	// recent is for how long another node's response counts.
	recent = 3 * pollPeer
)

// sight is what a node sees of itself at one moment.
type sight struct {
	now     time.Time
	applied uint64
	// follows tells that it knows a leader, lag how old its state may be.
	follows bool
	lag     time.Duration
}

// judge decides whether the node is left behind. That takes responses which show a leader while this
// node has none, or lags by over maxLag, and they must span the time doubt: right after an election
// every follower lacks an entry, and a dead leader is named until the election timeout has passed.
// Silence proves nothing either way.
func (p *progress) judge(s sight, doubt time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()
	var led, heard time.Time // the newest response that names a leader, and the newest of all
	var furthest uint64
	for _, peer := range p.peers {
		furthest = max(furthest, peer.answer.Applied)
		if s.now.Sub(peer.heard) >= recent || peer.answer.Applied == 0 {
			continue
		}
		heard = later(heard, peer.heard)
		if peer.answer.Leader != nil {
			led = later(led, peer.heard)
		}
	}
	if !led.IsZero() && (!s.follows || s.lag > maxLag) {
		if p.doubted.IsZero() {
			p.doubted = s.now
		}
		if led.Sub(p.doubted) >= doubt {
			p.behind.Store(true)
		}
		return
	}
	p.doubted = time.Time{}
	caughtUp := s.follows && s.now.Sub(p.current) < recent
	nobodyAhead := !s.follows && !heard.IsZero() && s.applied >= furthest
	if caughtUp || nobodyAhead {
		p.behind.Store(false)
	}
}

func later(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}

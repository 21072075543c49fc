package readiness

import (
	"time"

	"github.com/hashicorp/raft"

	"github.com/rollcall-io/rollcall/raftnode/member"
	"github.com/rollcall-io/rollcall/registry/report"
)

// HeardOf is another node's HTTP address and state by its last word.
func (t *Tracker) HeardOf(id string) (http, state string) {
	t.progress.mu.Lock()
	p, known := t.progress.peers[id]
	t.progress.mu.Unlock()
	age := time.Since(p.heard)
	switch {
	case !known || age > maxLag:
		return p.http, report.MemberDown
	case age > 3*pollPeer:
		return p.http, report.MemberSuspicious
	case !p.ready:
		return p.http, report.MemberStarting
	}
	return p.http, report.MemberUp
}

// Roomier is another voter that was ready and had room on its disk by its last word.
func (t *Tracker) Roomier() (raft.Server, bool) {
	for _, s := range t.opts.Local.Others() {
		if s.Suffrage != raft.Voter {
			continue
		}
		t.progress.mu.Lock()
		p, known := t.progress.peers[member.NodeOf(s.ID)]
		t.progress.mu.Unlock()
		if known && p.ready && !p.diskLow && time.Since(p.heard) < 3*pollPeer {
			return s, true
		}
	}
	return raft.Server{}, false
}

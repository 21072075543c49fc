package readiness

import (
	"time"

	"github.com/hashicorp/raft"

	"github.com/rollcall-io/rollcall/internal/peerpb"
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
		return p.answer.GetHttp(), report.MemberDown
	case age > 3*pollPeer:
		return p.answer.GetHttp(), report.MemberSuspicious
	case !p.answer.Ready:
		return p.answer.GetHttp(), report.MemberStarting
	}
	return p.answer.GetHttp(), report.MemberUp
}

// Roomier is another voter that was ready and had room on its disk to lead by its last word.
func (t *Tracker) Roomier() (raft.Server, bool) { return t.voterWithRoom(false) }

// Writable is a Roomier voter that would also take clients' writes.
func (t *Tracker) Writable() (raft.Server, bool) { return t.voterWithRoom(true) }

func (t *Tracker) voterWithRoom(forWrites bool) (raft.Server, bool) {
	for _, s := range t.opts.Local.Others() {
		if s.Suffrage != raft.Voter {
			continue
		}
		t.progress.mu.Lock()
		p, known := t.progress.peers[member.NodeOf(s.ID)]
		t.progress.mu.Unlock()
		if known && p.answer.Ready && !p.answer.DiskLow && (!forWrites || !p.answer.DiskFull) && time.Since(p.heard) < 3*pollPeer {
			return s, true
		}
	}
	return raft.Server{}, false
}

// LastProgress is another node's newest answer, which callers must not change, and when it was
// asked; nil and zero without one.
func (t *Tracker) LastProgress(id string) (*peerpb.ProgressResponse, time.Time) {
	t.progress.mu.Lock()
	defer t.progress.mu.Unlock()
	p := t.progress.peers[id]
	return p.answer, p.heard
}

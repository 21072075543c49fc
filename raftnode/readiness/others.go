package readiness

import (
	"time"

	"github.com/hashicorp/raft"

	"github.com/rollcall-io/rollcall/internal/codec/peerpb"
	"github.com/rollcall-io/rollcall/internal/registry/report"
	"github.com/rollcall-io/rollcall/raftnode/member"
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

// voterWithRoom chooses the one that is furthest: a transfer to a voter that lags holds writes up, and may fail.
func (t *Tracker) voterWithRoom(forWrites bool) (best raft.Server, found bool) {
	var furthest uint64
	for _, s := range t.opts.Local.Others() {
		response, asked := t.LastProgress(member.NodeOf(s.ID))
		fit := s.Suffrage == raft.Voter && response.GetReady() && time.Since(asked) < 3*pollPeer &&
			!response.DiskLow && (response.DiskRoom || !forWrites)
		if fit && (!found || response.Applied > furthest) {
			best, furthest, found = s, response.Applied, true
		}
	}
	return best, found
}

// LastProgress is another node's newest answer, which callers must not change, and when it was
// asked; nil and zero without one.
func (t *Tracker) LastProgress(id string) (*peerpb.ProgressResponse, time.Time) {
	t.progress.mu.Lock()
	defer t.progress.mu.Unlock()
	p := t.progress.peers[id]
	return p.answer, p.heard
}

package subscription

import (
	"time"
)

// streamLate is how long after a list a stream may tell of what the list shows.
const streamLate = time.Second

// streamHealth is whether the open stream tells of what lists show. A node that is cut off from
// the others streams nothing and does not know it.
type streamHealth struct {
	told     uint64    // events before the list before was asked for
	doubtful time.Time // since when a list has shown what no event told; zero for no doubt
	stream   uint64    // the stream in doubt
}

// check looks at the list that was just asked for, and ends a stream that has not told
// within streamLate of what a list showed: the next one goes to another node. asked is
// when the list was asked for, told what streams had told of by then. It tells whether it
// wants to look again within streamLate.
func (h *streamHealth) check(s *Subscription, asked time.Time, told uint64) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	open, silent := s.cutStream != nil, s.told.Load() == h.told
	h.told = told
	switch {
	case !open || !silent || h.stream != s.opened:
		h.doubtful = time.Time{}
	case !h.doubtful.IsZero() && asked.Sub(h.doubtful) >= streamLate:
		s.cutStream()
		h.doubtful = time.Time{}
	}
	if open && silent && h.doubtful.IsZero() && s.outcome == "changed" {
		h.doubtful = asked
	}
	h.stream = s.opened
	return !h.doubtful.IsZero()
}

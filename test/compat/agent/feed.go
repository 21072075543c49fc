package agent

import (
	"context"
	"fmt"
	"slices"
	"sync"
)

// Feed keeps the callbacks about one service in the order in which they came. Its methods
// may be called at once.
type Feed struct {
	mu    sync.Mutex
	lines []Line
	more  chan struct{} // closed when a line is added, and replaced
}

func newFeed() *Feed { return &Feed{more: make(chan struct{})} }

func (f *Feed) add(l Line) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.lines = append(f.lines, l)
	close(f.more)
	f.more = make(chan struct{})
}

// Len is how many callbacks came so far.
func (f *Feed) Len() int {
	f.mu.Lock()
	defer f.mu.Unlock()
	return len(f.lines)
}

// Since is a copy of the callbacks after the first n.
func (f *Feed) Since(n int) []Line {
	f.mu.Lock()
	defer f.mu.Unlock()
	return slices.Clone(f.lines[min(n, len(f.lines)):])
}

// Await waits for a callback after the first n that is as wanted, and returns it.
func (f *Feed) Await(ctx context.Context, n int, want func(Line) bool) (Line, error) {
	for {
		f.mu.Lock()
		lines, more := f.lines, f.more
		f.mu.Unlock()
		for ; n < len(lines); n++ {
			if want(lines[n]) {
				return lines[n], nil
			}
		}
		select {
		case <-more:
		case <-ctx.Done():
			return Line{}, fmt.Errorf("%d callbacks and not the wanted one%s: %w", len(lines), lastOf(lines), ctx.Err())
		}
	}
}

// lastOf describes the last callback for an error, and cuts off a large list.
func lastOf(lines []Line) string {
	if len(lines) == 0 {
		return ""
	}
	last := lines[len(lines)-1]
	if last.Content != "" {
		return fmt.Sprintf("; the last had %.300q", last.Content)
	}
	if last.DataID != "" || last.Change != "" {
		return fmt.Sprintf("; the last was %.300s", fmt.Sprintf("%+v", last))
	}
	return fmt.Sprintf("; the last had %d instances, %.300s", len(last.Hosts), fmt.Sprintf("%+v", last.Hosts))
}

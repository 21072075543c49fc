package output

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/dustin/go-humanize"
)

// The time before the first line of a Ticker, and between two.
const (
	redrawEvery = 500 * time.Millisecond // on a terminal
	logEvery    = 5 * time.Second
)

const barWidth = 20

// Ticker shows that long work goes on, also while nothing is counted. On a terminal it rewrites one line and clears it
// at the end. Elsewhere it writes a line now and then. Quick work shows nothing. The zero value is ready, and safe for concurrent use.
type Ticker struct {
	mu       sync.Mutex
	to       io.Writer
	terminal bool
	running  []*Progress // the last one is shown
	began    time.Time
	timer    *time.Timer
	drawn    int // the width of the line on the terminal
	pauses   int
}

// Progress is one piece of work on a Ticker. It is safe for concurrent use.
type Progress struct {
	ticker      *Ticker
	label       string
	done, total int64
	whole       string // the total in words
}

// Start shows work until its End, in place of the work that it is a part of. label is a word or two, such as "saving".
func (t *Ticker) Start(to io.Writer, terminal bool, label string) *Progress {
	t.mu.Lock()
	defer t.mu.Unlock()
	if len(t.running) == 0 {
		t.to, t.terminal, t.began = to, terminal, time.Now()
		t.timer = time.AfterFunc(t.interval(), t.tick)
	}
	p := &Progress{ticker: t, label: label}
	t.running = append(t.running, p)
	return p
}

// Pause clears the line, and shows nothing until resume is called.
func (t *Ticker) Pause() (resume func()) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.pauses++
	t.clear()
	return func() {
		t.mu.Lock()
		defer t.mu.Unlock()
		t.pauses--
	}
}

func (t *Ticker) interval() time.Duration {
	if t.terminal {
		return redrawEvery
	}
	return logEvery
}

func (t *Ticker) tick() {
	t.mu.Lock()
	defer t.mu.Unlock()
	if len(t.running) == 0 {
		return
	}
	t.timer.Reset(t.interval())
	if t.pauses > 0 {
		return
	}
	line := fmt.Sprint(t.running[len(t.running)-1].text(), " ... ", time.Since(t.began).Truncate(time.Second))
	if !t.terminal {
		fmt.Fprintln(t.to, line)
		return
	}
	t.drawn = max(t.drawn, len(line))
	fmt.Fprintf(t.to, "\r%-*s", t.drawn, line)
}

func (t *Ticker) clear() {
	if t.drawn > 0 {
		fmt.Fprintf(t.to, "\r%*s\r", t.drawn, "")
	}
	t.drawn = 0
}

// Of starts a count towards total items, and returns p.
func (p *Progress) Of(total int, noun string) *Progress {
	return p.count(int64(total), Count(total, noun))
}

// OfBytes starts a count towards total bytes, and returns p. A total below 1 is unknown.
func (p *Progress) OfBytes(total int64) *Progress {
	return p.count(total, humanize.IBytes(uint64(total)))
}

func (p *Progress) count(total int64, whole string) *Progress {
	p.ticker.mu.Lock()
	defer p.ticker.mu.Unlock()
	p.done, p.total, p.whole = 0, total, whole
	return p
}

// Add counts n finished items.
func (p *Progress) Add(n int) {
	p.ticker.mu.Lock()
	defer p.ticker.mu.Unlock()
	p.done += int64(n)
}

// Write counts bytes.
func (p *Progress) Write(b []byte) (int, error) {
	p.Add(len(b))
	return len(b), nil
}

// End takes the work off its Ticker, which writes nothing after the End of the last. It may be called again.
func (p *Progress) End() {
	t := p.ticker
	t.mu.Lock()
	defer t.mu.Unlock()
	t.running = slices.DeleteFunc(t.running, func(other *Progress) bool { return other == p })
	if len(t.running) == 0 {
		t.timer.Stop()
		t.clear()
	}
}

func (p *Progress) text() string {
	if p.total <= 0 {
		return p.label
	}
	percent := int(min(100, 100*p.done/p.total))
	bar := strings.Repeat("=", percent*barWidth/100)
	return fmt.Sprintf("%s [%-*s] %3d%% of %s", p.label, barWidth, bar, percent, p.whole)
}

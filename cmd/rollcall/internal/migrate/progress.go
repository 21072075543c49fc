package migrate

import (
	"fmt"
	"io"
	"sync"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
)

// minLogged is the least number of items for which progress is worth lines in a log.
const minLogged = 200

// progress counts finished items. It redraws a bar at each percent on a terminal, and
// otherwise writes a line at each tenth. It is safe for concurrent use.
type progress struct {
	to          io.Writer
	terminal    bool
	label, noun string
	total       int

	mu          sync.Mutex
	done, shown int
}

func (m *migration) progress(label string, total int, noun string) *progress {
	to := m.Cmd.ErrOrStderr()
	return &progress{to: to, terminal: cli.IsTerminal(to), label: label, noun: noun, total: total}
}

func (p *progress) step() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.done++
	percent := 100 * p.done / p.total
	bar := output.Bar(p.label, percent, output.Count(p.total, p.noun))
	if p.terminal && percent > p.shown {
		fmt.Fprint(p.to, "\r", bar)
	} else if p.total >= minLogged && percent/10 > p.shown/10 {
		fmt.Fprintln(p.to, bar)
	}
	p.shown = percent
}

// end ends the line of the bar. Call it after the last step.
func (p *progress) end() {
	if p.terminal && p.shown > 0 {
		fmt.Fprintln(p.to)
	}
}

package judge

import (
	"fmt"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/judge/versions"
)

// Configs judges what configuration clients held. Times in its violations count from start.
func (r *Report) Configs(h versions.History, start time.Time) {
	for _, c := range h.Clients {
		one := h
		one.Clients = []versions.Client{c}
		var heard string
		for _, s := range c.Callbacks {
			heard += fmt.Sprintf("\n    %s %q", Clock(s.At), s.Content)
		}
		for rule, problems := range map[Rule][]string{Current: one.Behind(), Forward: one.SentBack(start), Durable: one.Lost(start)} {
			r.Check(rule, len(problems) == 0, "%q\n  its listener heard:%s", problems, heard)
		}
	}
}

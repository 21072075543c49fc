package nativeconfigs

import (
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/config/configplan"
	"github.com/rollcall-io/rollcall/internal/config/configservice"
)

// countTime bounds the counting of listeners for one plan. Each key takes a round trip to all members, or a
// second while one of them is partitioned.
const countTime = 2 * time.Second

// countListeners counts for as many steps as the time allows. Those with canaries come first, since a stop depends on them.
func (p *planning) countListeners() {
	var trials, others []*configplan.Step
	for _, s := range p.steps {
		switch {
		case !s.Countable(), s.Idle() && !p.strict:
		case s.Trial() != nil:
			trials = append(trials, s)
		default:
			others = append(others, s)
		}
	}
	start := time.Now()
	for _, s := range slices.Concat(trials, others) {
		if time.Since(start) <= countTime && p.c.Err() == nil {
			p.count(s)
		} else if s.Trial() != nil {
			s.LeaveUnjudged()
		}
	}
}

func (p *planning) count(s *configplan.Step) {
	entry, err := p.c.configs.Open(s.Key)
	if err != nil {
		return
	}
	asked := time.Now()
	audience := entry.Audience(p.c)
	s.Count(rest.Map(configservice.Clients(audience.Watches), func(l configservice.Listening) config.Client { return l.Client }))
	if s.Trial() != nil {
		p.judgeCanaries(s, audience.Watches, asked, len(audience.Unanswered) > 0)
	}
	s.Warnings = append(s.Warnings, configplan.Obstacles(describeStep(s), rolloutOf(p.state.Get(entry), audience))...)
	known := len(p.unanswered)
	p.unanswered = slices.Compact(slices.Sorted(slices.Values(append(p.unanswered, audience.Unanswered...))))
	if len(p.unanswered) > known {
		p.lost = p.c.lostAmong(entry, p.unanswered)
	}
}

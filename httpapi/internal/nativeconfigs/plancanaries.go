package nativeconfigs

import (
	"time"

	"github.com/rollcall-io/rollcall/internal/config/configplan"
	"github.com/rollcall-io/rollcall/internal/config/configservice"
	"github.com/rollcall-io/rollcall/internal/observe/problems"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// nextPoll is how long a client may take to poll again, and still count as listening.
const nextPoll = 3 * time.Second

// Suspects reads the registry for one request, as far as mayRead allows.
type Suspects func(mayRead func(registry.ServiceKey) bool) *problems.Suspects

// judgeCanaries gives a step that has a trial what is known of its canaries. watches include those that have ended,
// and their ages count from asked.
func (p *planning) judgeCanaries(s *configplan.Step, watches []configservice.Listening, asked time.Time, partial bool) {
	// A client that polls has no connection whose age would tell of a restart, but its process leaves a poll behind.
	abandoned := map[string]int64{}
	for _, w := range watches {
		if w.Span != nil && w.Span.Left && !w.Span.Connection {
			abandoned[w.Address] = max(abandoned[w.Address], asked.Add(-w.Span.Ended).UnixMilli())
		}
	}
	witnesses := configplan.Witnesses{Partial: partial, Now: asked.UnixMilli()}
	var apps []problems.Listener
	for _, w := range configservice.Clients(watches) {
		l := configplan.Listener{Client: w.Client, MD5: w.MD5}
		switch span := w.Span; {
		case span == nil:
		case span.Ended > nextPoll, span.Ended > 0 && span.Connection:
			continue
		case !span.Connection:
			l.Started = abandoned[w.Address]
		case !span.Resumed:
			l.Started = asked.Add(-span.Began).UnixMilli()
		}
		witnesses.Listeners = append(witnesses.Listeners, l)
		for _, host := range w.Hosts() {
			apps = append(apps, problems.Listener{App: w.App, Host: host})
		}
	}
	for _, d := range p.suspects(p.c.mayRead).Departures(s.Key, apps, s.Trial().Created) {
		witnesses.Departures = append(witnesses.Departures,
			configplan.Departure{Host: registry.BareIP(d.IP), Service: d.Service.Name(), At: d.Time, Back: d.Back})
	}
	s.JudgeCanaries(witnesses)
}

package planner

import (
	"slices"

	"github.com/rollcall-io/rollcall/internal/registry"
)

// Verdict says what consumers get. A greater one is worse.
type Verdict uint8

// The verdicts.
const (
	// Serves: the service's own instances.
	Serves Verdict = iota
	// Failover: those of a live source.
	Failover
	// BelowMinimum: fewer serving instances, own or borrowed, than the service needs.
	BelowMinimum
	// StaleFailover: those of a stale mirror.
	StaleFailover
	// Outage: no serving instance.
	Outage
)

// outlook is what the consumers of a service get at one time.
type outlook struct {
	// own and serving count the serving instances of the service itself, and of its list.
	own, serving int
	minimum      int
	// source is the zero key unless the service borrows.
	source registry.ServiceKey
	stale  bool
	// clusters are those of the list that have a serving instance.
	clusters []string
}

func (o outlook) borrows() bool { return o.source != registry.ServiceKey{} }

func (o outlook) shortfall() int { return max(o.minimum-o.serving, 0) }

func (o outlook) verdict() Verdict {
	switch {
	case o.serving == 0:
		return Outage
	case o.stale:
		return StaleFailover
	case o.shortfall() > 0:
		return BelowMinimum
	case o.borrows():
		return Failover
	}
	return Serves
}

// harm is the worst that is new in o. It is Serves if nothing is, as for a service that has not served before either.
func (o outlook) harm(before outlook) Verdict {
	switch {
	case before.serving == 0:
		return Serves
	case o.serving == 0:
		return Outage
	case o.stale && o.source != before.source:
		return StaleFailover
	case o.shortfall() > before.shortfall():
		return BelowMinimum
	case o.borrows() && o.source != before.source:
		return Failover
	}
	return Serves
}

// within is the outlook of the consumers who ask for some clusters. It only tells whether any instance serves them.
func (o outlook) within(clusters []string) outlook {
	o.minimum = 0
	if !slices.ContainsFunc(o.clusters, func(name string) bool { return slices.Contains(clusters, name) }) {
		o.serving = 0
	}
	return o
}

// moment is the outlook after a step.
type moment struct {
	step int
	// repair says that the step is one; see repairs.
	repair bool
	outlook
}

// course is what the steps make of one service.
type course struct {
	before, after outlook
	// worst is the first moment of the greatest harm, unless that is Serves. Of several failovers it is the last.
	worst moment
	harm  Verdict
	// turns are the moments at which the source or the serving clusters have changed.
	turns     []moment
	losesLast bool
}

func newCourse(before outlook) *course { return &course{before: before, after: before} }

func (c *course) add(m moment) {
	o := m.outlook
	if o.source != c.after.source || !slices.Equal(o.clusters, c.after.clusters) {
		c.turns = append(c.turns, m)
	}
	harm := o.harm(c.before)
	switch {
	case harm > c.harm:
		c.harm = harm
		c.worst = m
	case harm < c.harm, m.repair && !c.worst.repair: // a repair must not hide the harm of an earlier step
	case harm == BelowMinimum && o.shortfall() > c.worst.shortfall(), harm == Failover && o.source != c.worst.source:
		c.worst = m
	}
	if c.before.own > 0 && o.own == 0 {
		c.losesLast = true
	}
	c.after = o
}

// Outcome is what a plan does to the consumers of a service.
type Outcome struct {
	// Before and After hold before the first step and after the last.
	Before, After Verdict
	// Worse says that some step leaves the consumers worse off than they were before the first.
	Worse bool
	// Verdict is the worst that such a step causes, and Step its index. Without Worse it is After.
	Verdict Verdict
	Step    int
	// Repair says that this step only ends a drain, adds an instance or changes a minimum.
	Repair bool
	// Serving, Minimum and Source are those of Verdict. An Outage has a Source if that has only addresses which the plan takes out.
	Serving, Minimum int
	Source           registry.ServiceKey
	// LosesLast says that a step takes the last serving instance of the service's own.
	LosesLast bool
	// Switches says that a step changes the source. Turns says that one changes the source or the clusters that serve.
	Switches, Turns bool
}

func (c *course) outcome() Outcome {
	out := Outcome{Before: c.before.verdict(), After: c.after.verdict(), LosesLast: c.losesLast, Turns: len(c.turns) > 0}
	out.Switches = slices.ContainsFunc(c.turns, func(m moment) bool { return m.source != c.before.source })
	out.Verdict = out.After
	shown := c.after
	if c.harm != Serves {
		out.Worse = true
		out.Verdict = c.harm
		out.Step = c.worst.step
		out.Repair = c.worst.repair
		shown = c.worst.outlook
	}
	out.Serving = shown.serving
	out.Minimum = shown.minimum
	out.Source = shown.source
	return out
}

// Outcome judges a service. One that is not among Services becomes so, and is unchanged.
func (f *Forecast) Outcome(k registry.ServiceKey) Outcome { return f.courseOf(k).outcome() }

// OutcomeIn judges a service for the consumers who ask only for some clusters. Minimums do not count, and
// Serving is that of the whole list unless it is 0.
func (f *Forecast) OutcomeIn(k registry.ServiceKey, clusters []string) Outcome {
	whole := f.courseOf(k)
	part := newCourse(whole.before.within(clusters))
	for _, turn := range whole.turns {
		turn.outlook = turn.within(clusters)
		part.add(turn)
	}
	part.after = whole.after.within(clusters)
	return part.outcome()
}

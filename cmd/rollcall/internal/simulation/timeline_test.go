package simulation

import (
	"net/netip"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/judge"
)

// settle is how long the cluster may take to adjust when a fault begins or ends.
const settle = 5 * time.Second

// trouble is a time in which some nodes cannot be relied on.
type trouble struct {
	judge.Span
	nodes []int
	// unnoticed is how long after its start the cluster may go on as if nothing had happened.
	unnoticed time.Duration
	// behind is set if the nodes may serve an old state meanwhile, and silent if their clients get no response.
	behind, silent bool
}

// cut is a time in which the links between a client's host and some nodes have a fault.
type cut struct {
	judge.Span
	host  netip.Addr
	nodes []int
}

// voters is the least number of voters from a time on.
type voters struct {
	from  time.Time
	count int
}

// timeline is what the director has done to the cluster. What a client may expect follows from it alone, and
// never from the state of a node. Only the director changes it.
type timeline struct {
	began    time.Time
	troubles []*trouble
	cuts     []*cut
	voters   []voters
	// crowded is when a share of memory was filled, and moves when clients were asked to move.
	crowded, moves []judge.Span
	// restores reach from a backup's save to the end of its restore.
	restores   []judge.Span
	recoveries []time.Time
	removed    map[int]time.Time // by node
}

// begin records a trouble that lasts until end is called.
func (l *timeline) begin(t trouble) (end func()) {
	t.Span = judge.Span{From: time.Now(), To: judge.Never}
	l.troubles = append(l.troubles, &t)
	return func() { t.To = time.Now() }
}

// beginCut is begin for a cut.
func (l *timeline) beginCut(host netip.Addr, nodes []int) (end func()) {
	c := &cut{judge.Span{From: time.Now(), To: judge.Never}, host, nodes}
	l.cuts = append(l.cuts, c)
	return func() { c.To = time.Now() }
}

func (l *timeline) setVoters(count int) { l.voters = append(l.voters, voters{time.Now(), count}) }

func (l *timeline) always() []judge.Span { return []judge.Span{{From: l.began, To: judge.Never}} }

func longer(s judge.Span, by time.Duration) judge.Span {
	return judge.Span{From: s.From, To: s.To.Add(by)}
}

func after(t time.Time, d time.Duration) judge.Span { return judge.Span{From: t, To: t.Add(d)} }

func overlap(a, b judge.Span) bool { return !a.From.After(b.To) && !b.From.After(a.To) }

func within(spans []judge.Span, s judge.Span) bool {
	return slices.ContainsFunc(spans, func(outer judge.Span) bool { return outer.Contains(s.From) && outer.Contains(s.To) })
}

// outages are the times in which too many nodes were in trouble for a majority.
func (l *timeline) outages() (spans []judge.Span) {
	var changes []time.Time
	for _, t := range l.troubles {
		changes = append(changes, t.From, t.To.Add(settle))
	}
	for _, v := range l.voters {
		changes = append(changes, v.from)
	}
	slices.SortFunc(changes, time.Time.Compare)
	for i := 1; i < len(changes); i++ {
		from, troubled, count := changes[i-1], map[int]bool{}, 0
		for _, v := range l.voters {
			if !v.from.After(from) {
				count = v.count
			}
		}
		for _, t := range l.troubles {
			if !t.From.After(from) && t.To.Add(settle).After(from) {
				for _, n := range t.nodes {
					troubled[n] = true
				}
			}
		}
		if len(troubled) > (count-1)/2 {
			spans = append(spans, judge.Span{From: from, To: changes[i]})
		}
	}
	return spans
}

// working are the times in which a majority had settled.
func (l *timeline) working() []judge.Span {
	holes := l.outages()
	for _, t := range l.troubles {
		holes = append(holes, after(t.From, t.unnoticed+settle), after(t.To, settle))
	}
	return judge.Without(l.always(), holes...)
}

// sound are the times in which the given nodes belonged to a working majority.
func (l *timeline) sound(nodes ...int) []judge.Span {
	spans := l.working()
	for _, t := range l.troubles {
		if slices.ContainsFunc(nodes, func(n int) bool { return slices.Contains(t.nodes, n) }) {
			spans = judge.Without(spans, longer(t.Span, settle))
		}
	}
	return spans
}

// behind are the times in which some node may have served the state that it had at their start.
func (l *timeline) behind() []judge.Span {
	spans := l.outages()
	for _, t := range l.troubles {
		if t.behind {
			spans = append(spans, longer(t.Span, settle))
		}
	}
	return judge.Without(l.always(), judge.Without(l.always(), spans...)...) // merges those that overlap
}

// workedFor is when the majority has worked for d since from, in all.
func (l *timeline) workedFor(from time.Time, d time.Duration) time.Time {
	for _, s := range judge.Without(l.working(), judge.Span{To: from}) {
		if s.To.Sub(s.From) >= d {
			return s.From.Add(d)
		}
		d -= s.To.Sub(s.From)
	}
	return judge.Never
}

// overdueFor is workedFor for a timeout of the leader's. Only the nodes' memory knows how long something has been
// overdue, so the time starts again after an outage or a restore.
func (l *timeline) overdueFor(from time.Time, d time.Duration) time.Time {
	restarts := slices.Concat(l.outages(), l.restores)
	slices.SortFunc(restarts, func(a, b judge.Span) int { return a.From.Compare(b.From) })
	for _, s := range restarts {
		if s.To.After(from) && s.From.Before(l.workedFor(from, d)) {
			from = s.To
		}
	}
	return l.workedFor(from, d)
}

func (l *timeline) cutsOf(host netip.Addr) []*cut {
	return slices.DeleteFunc(slices.Clone(l.cuts), func(c *cut) bool { return c.host != host })
}

// calm reports whether nothing at all was done to the nodes or to a host during a span.
func (l *timeline) calm(host netip.Addr, s judge.Span) bool {
	meets := func(other judge.Span) bool { return overlap(other, s) }
	return !slices.ContainsFunc(l.troubles, func(t *trouble) bool { return meets(longer(t.Span, settle)) }) &&
		!slices.ContainsFunc(l.cutsOf(host), func(c *cut) bool { return meets(longer(c.Span, settle)) }) &&
		!slices.ContainsFunc(slices.Concat(l.crowded, l.moves), func(m judge.Span) bool { return meets(longer(m, time.Minute)) })
}

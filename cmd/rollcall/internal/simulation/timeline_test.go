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
	// linkOnly is set if the nodes only lack each other, which costs the majority one of them.
	linkOnly bool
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
	// resets is set if it ends connections, and hangs if it met a request that was under way.
	resets, hangs bool
}

// restore is the times of a backup and its restore, from the start of each command to its end.
type restore struct{ save, restore judge.Span }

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
	// crowded is when a share of memory was filled, moves when clients were asked to move, and distant when a node's peer links were slow.
	crowded, moves, distant []judge.Span
	restores                []restore
	recoveries              []time.Time
	removed                 map[int]time.Time // by node
}

// begin records a trouble that lasts until end is called.
func (l *timeline) begin(t trouble) (end func()) {
	t.Span = judge.Span{From: time.Now(), To: judge.Never}
	l.troubles = append(l.troubles, &t)
	return func() { t.To = time.Now() }
}

// beginCut is begin for a cut.
func (l *timeline) beginCut(c cut) (end func()) {
	c.Span = judge.Span{From: time.Now(), To: judge.Never}
	l.cuts = append(l.cuts, &c)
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
				for i, n := range t.nodes {
					if i == 0 || !t.linkOnly {
						troubled[n] = true
					}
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
		if share(nodes, t.nodes) {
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
// overdue, so the time starts again after an outage, a restore and the spans in more.
func (l *timeline) overdueFor(from time.Time, d time.Duration, more ...judge.Span) time.Time {
	restarts := append(l.outages(), more...)
	for _, r := range l.restores {
		restarts = append(restarts, r.restore)
	}
	slices.SortFunc(restarts, func(a, b judge.Span) int { return a.From.Compare(b.From) })
	for _, s := range restarts {
		if s.To.After(from) && s.From.Before(l.workedFor(from, d)) {
			from = s.To
		}
	}
	return l.workedFor(from, d)
}

// cutsOf joins those that follow each other within settle.
func (l *timeline) cutsOf(host netip.Addr) (cuts []cut) {
	for _, c := range l.cuts {
		if last := len(cuts) - 1; c.host == host && last >= 0 && overlap(longer(cuts[last].Span, settle), c.Span) {
			joined := &cuts[last]
			joined.nodes, joined.resets, joined.hangs = slices.Concat(joined.nodes, c.nodes), joined.resets || c.resets, joined.hangs || c.hangs
			if c.To.After(joined.To) {
				joined.To = c.To
			}
		} else if c.host == host {
			cuts = append(cuts, *c)
		}
	}
	return cuts
}

// spared reports whether a host and some nodes had no fault during a span, and nobody was asked to move.
func (l *timeline) spared(host netip.Addr, s judge.Span, nodes ...int) bool {
	meets := func(other judge.Span) bool { return overlap(longer(other, settle), s) }
	return !slices.ContainsFunc(l.troubles, func(t *trouble) bool { return meets(t.Span) && share(t.nodes, nodes) }) &&
		!slices.ContainsFunc(l.cutsOf(host), func(c cut) bool { return meets(c.Span) }) &&
		!slices.ContainsFunc(slices.Concat(l.crowded, l.moves), func(m judge.Span) bool { return meets(longer(m, time.Minute)) })
}

func share(a, b []int) bool {
	return slices.ContainsFunc(a, func(n int) bool { return slices.Contains(b, n) })
}

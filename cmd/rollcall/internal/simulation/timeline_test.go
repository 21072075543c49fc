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
	// down is set if their processes end, and isolated if no peer hears of them.
	down, isolated bool
	// congested is set if what they send takes most of a second.
	congested bool
	// held is set if they do not run at any time of it.
	held bool
	// planned is set if they were running, and have stopped cleanly.
	planned bool
	// stopTook is how long they needed to end.
	stopTook time.Duration
	// doubtEnds keeps the result of doubtedUntil, which depends on all earlier troubles.
	doubtEnds time.Time
	// followers is set if none of them led when it began.
	followers bool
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

// timeline is what the director has done to the cluster. What a client may expect follows from it, and
// from no state of a node but its leader. Only the director changes it.
type timeline struct {
	began    time.Time
	troubles []*trouble
	cuts     []*cut
	voters   []voters
	// crowded is when a share of memory was filled, moves when clients were asked to move, and distant when a node's peer links were slow.
	crowded, moves, distant []judge.Span
	restores                []restore
	far                     map[netip.Addr][]judge.Span // when the links of a client's or a node's host were slow
	recoveries              []time.Time
	removed                 map[int]time.Time // by node
}

func newTimeline(voters int) *timeline {
	l := &timeline{began: time.Now(), far: map[netip.Addr][]judge.Span{}, removed: map[int]time.Time{}}
	l.setVoters(voters)
	return l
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

func (l *timeline) noteDistant(node int, s judge.Span) {
	l.distant = append(l.distant, s)
	l.far[nodeHost(node)] = append(l.far[nodeHost(node)], s)
}

func (l *timeline) setVoters(count int) { l.voters = append(l.voters, voters{time.Now(), count}) }

func (l *timeline) always() []judge.Span { return []judge.Span{{From: l.began, To: judge.Never}} }

func longer(s judge.Span, by time.Duration) judge.Span {
	return judge.Span{From: s.From, To: s.To.Add(by)}
}

func after(t time.Time, d time.Duration) judge.Span { return judge.Span{From: t, To: t.Add(d)} }

func since(t time.Time) judge.Span { return judge.Span{From: t, To: time.Now()} }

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
	outages := merged(l.outages())
	holes := slices.Clone(outages)
	for _, t := range l.troubles {
		holes = append(holes, t.noticedLate(outages)...)
		alone := !slices.ContainsFunc(l.troubles, func(other *trouble) bool {
			return other != t && overlap(longer(other.Span, settle), longer(t.Span, settle))
		})
		if !t.followers || !alone {
			holes = append(holes, after(t.From, t.unnoticed+settle), after(t.To, settle))
		}
	}
	return judge.Without(l.always(), holes...)
}

// noticedLate are the times in which a fault of a disk that an outage has hidden comes to light. Nothing is appended
// without a majority, so its node may win the next election and only then find out.
func (t *trouble) noticedLate(outages []judge.Span) (spans []judge.Span) {
	for _, outage := range outages {
		hidden := t.unnoticed > 0 && overlap(outage, after(t.From, t.unnoticed))
		if hidden && t.To.After(outage.To) {
			spans = append(spans, after(outage.To, t.unnoticed))
		}
	}
	return spans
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

// troublesOf are those of a node, in the order of their starts.
func (l *timeline) troublesOf(node int) []*trouble {
	return slices.DeleteFunc(slices.Clone(l.troubles), func(t *trouble) bool { return !slices.Contains(t.nodes, node) })
}

// merged joins the spans that overlap, and sorts them.
func merged(spans []judge.Span) []judge.Span {
	return complement(complement(spans))
}

func complement(spans []judge.Span) []judge.Span {
	return judge.Without([]judge.Span{{To: judge.Never}}, spans...)
}

// during are the parts of some spans that lie in another.
func during(spans []judge.Span, s judge.Span) []judge.Span {
	return judge.Without(spans, judge.Span{To: s.From}, judge.Span{From: s.To, To: judge.Never})
}

func meets(spans []judge.Span, s judge.Span) bool {
	return slices.ContainsFunc(spans, func(other judge.Span) bool { return overlap(other, s) })
}

// inAll is when some sorted spans have added up to d since from.
func inAll(spans []judge.Span, from time.Time, d time.Duration) time.Time {
	for _, s := range judge.Without(spans, judge.Span{To: from}) {
		if s.To.Sub(s.From) >= d {
			return s.From.Add(d)
		}
		d -= s.To.Sub(s.From)
	}
	return judge.Never
}

// unbroken is when one of some sorted spans has lasted for d since from.
func unbroken(spans []judge.Span, from time.Time, d time.Duration) time.Time {
	for _, s := range judge.Without(spans, judge.Span{To: from}) {
		if s.To.Sub(s.From) >= d {
			return s.From.Add(d)
		}
	}
	return judge.Never
}

func latest(times ...time.Time) time.Time { return slices.MaxFunc(times, time.Time.Compare) }

// workedFor is when the majority has worked for d since from, in all.
func (l *timeline) workedFor(from time.Time, d time.Duration) time.Time {
	return inAll(l.working(), from, d)
}

// broken are the times in which the link between a host and a node lost packets or connections.
func (l *timeline) broken(host netip.Addr, node int) (spans []judge.Span) {
	for _, c := range l.cuts {
		if c.host == host && slices.Contains(c.nodes, node) {
			spans = append(spans, longer(c.Span, time.Second))
		}
	}
	for _, t := range l.troublesOf(node) {
		if t.silent || t.down {
			spans = append(spans, longer(t.Span, time.Second))
		}
	}
	return spans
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

func share(a, b []int) bool {
	return slices.ContainsFunc(a, func(n int) bool { return slices.Contains(b, n) })
}

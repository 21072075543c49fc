package judge

import (
	"fmt"
	"slices"
	"time"
)

// publishWait is how long a publish waits for a member that does not show it yet.
const publishWait = 250 * time.Millisecond

// Content is the text of a configuration, or "" for an absent one, with the time of the call that wrote or got it.
type Content struct {
	Span
	Text string
}

// Promise says that a change reaches a listener once one of some spans has gone on for so long after it.
type Promise struct {
	During []Span
	Within time.Duration
}

func (p Promise) due(from time.Time) time.Time {
	due := Never
	for _, s := range p.During {
		if end := later(s.From, from).Add(p.Within); !end.After(s.To) {
			due = Earlier(due, end)
		}
	}
	return due
}

// Listener is one client's listener of one configuration.
type Listener struct {
	Name string
	// Span is when it listened. Left is set if it stopped before the end of the run.
	Span
	Left bool
	// Changes are what the configuration was to be for this client, in order. It is absent before the first.
	// A change that ends Never may or may not have taken effect.
	Changes []Content
	// Heard are its callbacks, and Reads what the client got when it asked.
	Heard, Reads []Content
	// Served is the deadline while its node is sound, and Returns bound the time in which it finds such a node.
	Served  Promise
	Returns []Promise
	// Fresh are the times in which its reads went to a sound node. During Slow, the round trip to
	// a member could exceed publishWait, so that publishes did not wait for it.
	Fresh, Slow []Span
}

func (l Listener) String() string {
	list := func(contents []Content) (text string) {
		for _, c := range contents {
			text += fmt.Sprintf("\n    %v %q", c.Span, c.Text)
		}
		return text
	}
	return fmt.Sprintf("%s, %v\n  changes:%s\n  heard:%s\n  served: %v", l.Name, l.Span, list(l.Changes[1:]), list(l.Heard), l.Served.During)
}

// Listener judges a listener. For each change that it was to be notified of, it returns whether
// the loss of that notification would have missed the deadline of a served client.
func (r *Report) Listener(l Listener) (timed []bool) {
	changes := []Content{{}}
	for _, c := range l.Changes {
		if last := changes[len(changes)-1]; c.Text != last.Text || last.To.Equal(Never) {
			changes = append(changes, c)
		}
	}
	l.Changes = changes
	r.order(l)
	for i, c := range l.Changes {
		if i > 0 && c.To.Before(l.To) {
			if judged := r.arrival(l, i); c.To.After(l.From) {
				timed = append(timed, judged)
			}
		}
	}
	for _, read := range l.Reads {
		r.content(l, read)
	}
	if !l.Left {
		r.Check(Current, l.find(l.acknowledged(l.To), l.held(l.To), l.To) >= 0, "the last content is wrong for %v", l)
	}
	return timed
}

// find is the first change from an index on that has a text and had begun at a time, or -1.
func (l Listener) find(from int, text string, at time.Time) int {
	for i := from; i < len(l.Changes) && !l.Changes[i].From.After(at); i++ {
		if l.Changes[i].Text == text {
			return i
		}
	}
	return -1
}

// acknowledged is the last change that had ended at a time.
func (l Listener) acknowledged(at time.Time) (last int) {
	for i, c := range l.Changes {
		if !c.To.After(at) {
			last = i
		}
	}
	return last
}

func (l Listener) held(at time.Time) (text string) {
	for _, c := range l.Heard {
		if !c.To.After(at) {
			text = c.Text
		}
	}
	return text
}

func (r *Report) order(l Listener) {
	for i, had := 0, 0; i < len(l.Heard) && had >= 0; i++ {
		c, rule := l.Heard[i], Forward
		if c.Text == "" {
			rule = Durable
		}
		had = l.find(had, c.Text, c.To)
		r.Check(rule, had >= 0, "%q at %s is older than the content before it, or not meant for %v", c.Text, Clock(c.To), l)
	}
}

func (r *Report) arrival(l Listener, i int) (judged bool) {
	c := l.Changes[i]
	from := later(c.To, l.From)
	served := l.Served.due(from)
	due := served
	for _, p := range l.Returns {
		due = Earlier(due, p.due(from))
	}
	if l.lacks(i, due) {
		r.Check(Current, false, "%q had not arrived by %s at %v", c.Text, Clock(due), l)
		return true
	}
	repaired := i+1 < len(l.Changes) && l.Changes[i+1].From.Before(served)
	if repaired || !served.Before(l.To) || l.held(c.From) == c.Text {
		r.Waive(Current, 1)
		return false
	}
	r.Count(Current, 1)
	return true
}

// lacks reports whether the client still listened at a time, and had neither a change nor a later one.
func (l Listener) lacks(change int, at time.Time) bool {
	return at.Before(l.To) && l.find(change, l.held(at), at) < 0
}

// content judges a read. Any node may have an old content, but none may say "absent" unless that is so.
func (r *Report) content(l Listener, read Content) {
	owed, lately := l.acknowledged(read.From), read.From.Add(-l.Served.Within)
	fresh := slices.ContainsFunc(l.Fresh, func(s Span) bool { return s.Contains(lately) && s.Contains(read.To) })
	slow := slices.IndexFunc(l.Slow, func(s Span) bool { return s.From.Before(read.To) && s.To.After(lately) })
	switch last := l.Changes[owed]; {
	case read.Text == "":
	case !fresh && l.find(0, read.Text, read.To) >= 0:
		r.Waive(Durable, 1)
		return
	case slow >= 0 || last.To.Sub(last.From) >= publishWait:
		cause := last.From
		if slow >= 0 {
			cause = l.Slow[slow].From
		}
		if l.find(owed, read.Text, read.To) < 0 {
			r.LateReads = append(r.LateReads, cause)
		}
		owed = l.acknowledged(lately)
	}
	r.Check(Durable, l.find(owed, read.Text, read.To) >= 0, "a read at %v gave %q to %v", read.Span, read.Text, l)
}

// SlowTimes counts the causes of the late reads. One long delay can meet any number of reads.
func (r *Report) SlowTimes() int {
	causes := slices.SortedFunc(slices.Values(r.LateReads), time.Time.Compare)
	return len(slices.CompactFunc(causes, time.Time.Equal))
}

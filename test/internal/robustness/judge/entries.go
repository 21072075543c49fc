package judge

import (
	"slices"
	"time"
)

// checkEntries follows the entries from checkpoint to checkpoint. An entry that was acknowledged
// or seen stays, unless a restore replaces it.
func (v *Verdict) checkEntries(r Record, restores []switched) {
	for _, q := range slices.Concat(r.Entries, r.Requests) {
		if q.Outcome == OK && q.writes() {
			v.Acknowledged++
		}
	}
	var previous Checkpoint
	for i, c := range r.Checkpoints {
		p := period{previous: previous, next: c}
		if at := slices.IndexFunc(restores, func(s switched) bool { return s.checkpoint == i }); at >= 0 {
			p.restore = &restores[at]
		}
		v.checkPeriod(p, r.Entries)
		if missing := c.MissingBulk - previous.MissingBulk; missing > 0 {
			v.Lost += missing
			v.add(LostWrite, "at %s %d of the instances from the start are gone", c.Call, missing)
		}
		previous = c
	}
}

// period is the time between two checkpoints.
type period struct {
	previous, next Checkpoint
	restore        *switched // nil if none happened
}

func (v *Verdict) checkPeriod(p period, entries []Request) {
	var lost, ghosts []string
	for _, e := range entries {
		switch value := p.next.State[e.Key]; {
		case value != e.Value && p.keeps(e):
			lost = append(lost, e.Key)
		case value != 0 && p.excludes(e):
			ghosts = append(ghosts, e.Key)
		}
	}
	if len(lost) > 0 {
		v.Lost += len(lost)
		v.add(LostWrite, "at %s %d entries are gone, the first is %s", p.next.Call, len(lost), lost[0])
	}
	if len(ghosts) > 0 {
		v.add(NotLinearizable, "at %s %d refused or replaced entries are listed, the first is %s", p.next.Call, len(ghosts), ghosts[0])
	}
	if p.restore != nil {
		v.checkOneMoment(p, entries)
	}
}

// keeps reports whether the entry must be in the next checkpoint.
func (p period) keeps(e Request) bool {
	acknowledged := e.Outcome == OK && e.Return <= p.next.Call
	if p.restore != nil {
		return p.restore.backup[e.Key] != 0 || acknowledged && e.Call > p.restore.until
	}
	return p.previous.State[e.Key] != 0 || acknowledged && e.Return > p.previous.Call
}

// excludes reports whether the entry must not be in the next checkpoint.
func (p period) excludes(e Request) bool {
	switch {
	case e.Outcome != OK:
		return e.Outcome == Refused
	case p.restore != nil:
		return p.restore.backup[e.Key] == 0 && e.Return < p.restore.from
	}
	return p.previous.State[e.Key] == 0 && e.Return <= p.previous.Call
}

// checkOneMoment narrows the time of a restore: it came before each entry that outlived it. An
// entry that was sent after that and is gone was lost, not replaced.
func (v *Verdict) checkOneMoment(p period, entries []Request) {
	latest := time.Duration(never)
	for _, e := range entries {
		if e.Outcome == OK && e.Return >= p.restore.from && p.next.State[e.Key] != 0 && p.restore.backup[e.Key] == 0 {
			latest = min(latest, e.Return)
		}
	}
	var lost []string
	for _, e := range entries {
		if e.Outcome == OK && e.Call > latest && e.Call <= p.restore.until && p.next.State[e.Key] == 0 {
			lost = append(lost, e.Key)
		}
	}
	if len(lost) > 0 {
		v.Lost += len(lost)
		v.add(LostWrite, "%d entries that followed the restore at %s are gone, the first is %s", len(lost), p.restore.from, lost[0])
	}
}

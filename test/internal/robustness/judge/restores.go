package judge

import (
	"slices"
	"time"
)

// switched is a restore that happened, at one moment between from and until.
type switched struct {
	from, until time.Duration
	checkpoint  int // the first one after it
	backup      State
}

// settleRestores returns the restores that happened. The next checkpoint decides an unknown
// outcome for good: a restore that takes effect later has lost the writes since.
func (v *Verdict) settleRestores(r Record) (happened []switched) {
	for _, restore := range r.Restores {
		i := slices.IndexFunc(r.Checkpoints, func(c Checkpoint) bool { return c.Call >= restore.Return })
		s := switched{from: restore.Call, until: restore.Return, checkpoint: i, backup: restore.Backup}
		if i < 0 { // the run ended early, and has said why
			if s.until = never; restore.Outcome != Refused {
				happened = append(happened, s)
			}
			continue
		}
		gone := r.Checkpoints[i].State[restore.Witness] == 0
		if restore.Outcome != Unknown && gone != (restore.Outcome == OK) {
			v.add(NotLinearizable, "the restore at %s was answered %q, but happened is %t", restore.Call, restore.Outcome, gone)
		}
		if restore.Outcome != OK {
			s.until = r.Checkpoints[i].Call
		}
		if gone {
			happened = append(happened, s)
		}
	}
	return happened
}

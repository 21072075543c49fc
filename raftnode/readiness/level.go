package readiness

import (
	"fmt"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/raftnode/member"
)

// levelWarningAfter is how long after its start a node says in its log that the feature level keeps it from serving.
// When all nodes are upgraded together, an older one may respond for a moment.
const levelWarningAfter = 5 * time.Second

// judgeLevel reports whether the state is at a feature level that this version serves, and otherwise notes why not.
// applied must be read before the call, so that the level is at least as new.
func (t *Tracker) judgeLevel(applied uint64) bool {
	if t.opts.Level() >= command.MinServingLevel {
		t.levelObstacle.Store(nil)
		return true
	}
	obstacle := t.describeLevelObstacle(applied)
	t.levelObstacle.Store(obstacle)
	if obstacle != nil && time.Since(t.started) >= levelWarningAfter {
		t.opts.Warn("this node serves no clients", "reason", *obstacle)
	}
	return false
}

// describeLevelObstacle says which members keep the cluster below command.MinServingLevel. It is nil if none is known to.
func (t *Tracker) describeLevelObstacle(applied uint64) *string {
	follows := t.opts.Observer.Load().ID != ""
	if follows && !t.progress.reached(applied) { // the level may be in the entries that are still to come
		return nil
	}
	var older, silent []string
	for _, s := range t.opts.Local.Others() {
		id := member.NodeOf(s.ID)
		response, asked := t.LastProgress(id)
		switch {
		case time.Since(asked) >= recent:
			silent = append(silent, id)
		case response.Level < command.MinServingLevel:
			older = append(older, id)
		}
	}
	var cause string
	switch {
	case len(older) > 0:
		cause = "an older version or a lower --max-feature-level on " + strings.Join(older, ", ")
	case len(silent) > 0 && follows: // a leader of 1.4.0 needs every member to raise the level
		cause = "no response from " + strings.Join(silent, ", ")
	default:
		return nil
	}
	return new(fmt.Sprintf("this version needs feature level %d, and the cluster stays below it (%s): see docs/upgrading.md#from-before-140",
		command.MinServingLevel, cause))
}

package readiness

import (
	"fmt"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/raftnode/member"
	"github.com/rollcall-io/rollcall/registry/command"
)

// levelWarningAfter is how long after its start a node says in its log that the feature level keeps it from serving.
// When all nodes are upgraded together, an older one may respond for a moment.
const levelWarningAfter = 5 * time.Second

// levelObstacle says which members keep the cluster below the level that this node needs. It is empty if none is known to.
func (t *Tracker) levelObstacle() string {
	if t.hasMinLevel.Load() {
		return ""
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
	below := fmt.Sprintf("the cluster is below feature level %d, which this version needs", command.MinServingLevel)
	if len(older) > 0 {
		return fmt.Sprintf("%s: run 1.4.0 or later without a lower --max-feature-level on %s", below, strings.Join(older, ", "))
	}
	// A leader of 1.4.0 raises the level only when every member responds.
	if len(silent) > 0 && t.progress.reached(t.opts.Applied()) {
		return fmt.Sprintf("%s: start or remove %s", below, strings.Join(silent, ", "))
	}
	return ""
}

func (t *Tracker) warnOfLevel() {
	if time.Since(t.started) < levelWarningAfter {
		return
	}
	if obstacle := t.levelObstacle(); obstacle != "" {
		t.opts.Warn("this node serves no clients", "reason", obstacle)
	}
}

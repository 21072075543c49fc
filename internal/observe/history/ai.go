package history

import (
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// aiTag begins a tag of each configuration that stores a part of an MCP server or an agent. Its application is the entry's name.
const aiTag = "nacos.internal.config="

// aiGroups hold those configurations, in the layout of Nacos 3. An index lists the versions, and lives as long as its entry.
var aiGroups = map[string]struct {
	kind  string
	index bool
}{
	"mcp-server-versions": {apiv1.AIServer, true}, "mcp-server": {kind: apiv1.AIServer}, "mcp-tools": {kind: apiv1.AIServer},
	"mcp-resources": {kind: apiv1.AIServer}, "agent": {apiv1.AIAgent, true}, "agent-version": {kind: apiv1.AIAgent},
}

// aiWrite is what the configurations of one write have in common.
type aiWrite struct {
	namespace, kind, name string
	time                  int64
	author                registry.Origin
}

// AIWrites makes one line of the configurations that one write of an MCP server or an agent has changed. The zero value is ready.
type AIWrites struct {
	Lines   []*Line
	byWrite map[aiWrite]*Line
}

// Add takes a version that is part of such a write, and reports whether it is. A gray release or a rollback is not:
// somebody did that to a single configuration.
func (w *AIWrites) Add(stored *config.Config, v *config.Version) bool {
	group, known := aiGroups[stored.Key.Group]
	if !known || v.Gray.Name != "" || v.Cause.Kind == config.RolledBack {
		return false
	}
	write := aiWrite{stored.Key.Namespace, group.kind, aiName(stored, v), v.Time, v.Author}
	if write.name == "" {
		return false
	}
	l := w.byWrite[write]
	if l == nil {
		l = &Line{Change: apiv1.Change{Time: apiv1.Time(v.Time), Kind: write.kind, Namespace: write.namespace, Name: write.name}}
		l.tell("update", "updated", v)
		if w.byWrite == nil {
			w.byWrite = map[aiWrite]*Line{}
		}
		w.byWrite[write], w.Lines = l, append(w.Lines, l)
	}
	switch {
	case group.index && v.Deleted():
		l.tell("delete", "deleted", v)
	case group.index && v.Replaces == 0:
		l.tell("create", "created", v)
	}
	return true
}

// aiName is empty for an ordinary configuration. A deletion has no attributes, so the content before it gives the name.
func aiName(stored *config.Config, v *config.Version) string {
	for _, earlier := range slices.Backward(stored.Versions) {
		if earlier.Revision > v.Revision || earlier.Deleted() {
			continue
		}
		if strings.Contains(earlier.Tags, aiTag) {
			return earlier.AppName
		}
		break
	}
	return ""
}

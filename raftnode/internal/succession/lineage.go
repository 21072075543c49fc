// Package succession lets a recovered cluster end the one that it replaced, and keeps a mistaken recovery
// from ending a healthy one. See raftnode/DESIGN.md. It starts no
// goroutine that outlives a call.
package succession

import (
	"github.com/rollcall-io/rollcall/internal/codec/lineage"
	"github.com/rollcall-io/rollcall/raftnode/identity"
)

// successorOf is a new id for a cluster that replaces old.
func successorOf(old string) string {
	if old == "" {
		return identity.NewCluster()
	}
	return lineage.Of(old).Next(identity.NewCluster())
}

// related reports whether two different clusters go back to the same first one.
func related(a, b string) bool {
	return a != "" && b != "" && a != b && lineage.Of(a).Origin == lineage.Of(b).Origin
}

// replaces reports whether newer has come from more recoveries of the same cluster than older.
func replaces(newer, older string) bool {
	return related(newer, older) && lineage.Of(newer).Recoveries > lineage.Of(older).Recoveries
}

// Package succession lets a recovered cluster end the one that it replaced, and keeps a mistaken recovery
// from ending a healthy one. See docs/decisions/059-recovery-ends-the-old-cluster.md. It starts no
// goroutine that outlives a call.
package succession

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"math"
	"regexp"
	"strconv"

	"github.com/rollcall-io/rollcall/raftnode/identity"
)

// The id of a recovered cluster has 12 random digits, this mark, the number of recoveries so far and a
// hash of the first cluster's id. So every member knows what was replaced, also one that joins later.
const recoveredMark = "5ecc0e"

var recoveredID = regexp.MustCompile(`^[0-9a-f]{12}` + recoveredMark + `([0-9a-f]{2})([0-9a-f]{12})$`)

// lineage places a cluster among those that recoveries made of one first cluster.
type lineage struct {
	origin     string
	recoveries uint64
}

func lineageOf(cluster string) lineage {
	if parts := recoveredID.FindStringSubmatch(cluster); parts != nil {
		recoveries, _ := strconv.ParseUint(parts[1], 16, 8) // two hex digits
		return lineage{origin: parts[2], recoveries: recoveries}
	}
	sum := sha256.Sum256([]byte(cluster))
	return lineage{origin: hex.EncodeToString(sum[:6])}
}

// successorOf is a new id for a cluster that replaces old.
func successorOf(old string) string {
	if old == "" {
		return identity.NewCluster()
	}
	l := lineageOf(old)
	return fmt.Sprintf("%s%s%02x%s", identity.NewCluster()[:12], recoveredMark, min(l.recoveries+1, math.MaxUint8), l.origin)
}

// related reports whether two different clusters go back to the same first one.
func related(a, b string) bool {
	return a != "" && b != "" && a != b && lineageOf(a).origin == lineageOf(b).origin
}

// replaces reports whether newer has come from more recoveries of the same cluster than older.
func replaces(newer, older string) bool {
	return related(newer, older) && lineageOf(newer).recoveries > lineageOf(older).recoveries
}

// Package lineage reads and writes what a cluster's id says about recoveries.
package lineage

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"math"
	"regexp"
	"strconv"
)

// The id of a recovered cluster has 12 random digits, this mark, the number of recoveries so far and a
// hash of the first cluster's id. So every member knows what was replaced, also one that joins later.
const recoveredMark = "5ecc0e"

var recoveredID = regexp.MustCompile(`^[0-9a-f]{12}` + recoveredMark + `([0-9a-f]{2})([0-9a-f]{12})$`)

// Lineage places a cluster among those that recoveries made of one first cluster.
type Lineage struct {
	Origin string
	// Recoveries stops at 255, and lacks those made by releases before 1.0.0.
	Recoveries uint64
}

// Of reads a cluster id. An id without the mark of a recovery is that of a first cluster.
func Of(cluster string) Lineage {
	if parts := recoveredID.FindStringSubmatch(cluster); parts != nil {
		recoveries, _ := strconv.ParseUint(parts[1], 16, 8) // two hex digits
		return Lineage{Origin: parts[2], Recoveries: recoveries}
	}
	sum := sha256.Sum256([]byte(cluster))
	return Lineage{Origin: hex.EncodeToString(sum[:6])}
}

// Next is the cluster id after one more recovery. random must have at least 12 hex digits.
func (l Lineage) Next(random string) string {
	return fmt.Sprintf("%s%s%02x%s", random[:12], recoveredMark, min(l.Recoveries+1, math.MaxUint8), l.Origin)
}

package backup

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/dustin/go-humanize"

	"github.com/rollcall-io/rollcall/internal/registry"
)

// Memory tells what a restore has to fit.
type Memory interface {
	// StateBytes is the memory that the present state takes.
	StateBytes() int64
	// Rooms is, for every member, the bytes that all its states together may take; 0 where that is
	// unknown. It blocks while it asks them.
	Rooms(ctx context.Context) map[string]int64
}

// checkMemory refuses a backup that a member could not load, and returns the members for which it cannot
// tell. A member that dies of a committed switch applies it again at every start. The backup is not
// loaded for this, since this node may be the one without the memory.
func (o Options) checkMemory(ctx context.Context, staged, loaded int64) (unknown []string, err error) {
	rooms, smallest := o.Memory.Rooms(ctx), ""
	for _, id := range slices.Sorted(maps.Keys(rooms)) {
		if rooms[id] <= 0 {
			unknown = append(unknown, id)
		} else if smallest == "" || rooms[id] < rooms[smallest] {
			smallest = id
		}
	}
	present := o.Memory.StateBytes()
	if need := present + staged + loaded; smallest != "" && need > rooms[smallest] {
		return nil, registry.ErrGuardFailed.Because(fmt.Sprintf(
			"nothing was restored: it needs %s (present state %s, staged file %s, new state %s), but member %s has room for %s. "+
				"Give it more memory, or insist with --ignore-memory: a member that runs out then fails at every start until it has more",
			size(need), size(present), size(staged), size(loaded), smallest, size(rooms[smallest])))
	}
	if len(unknown) > 0 {
		o.Log.Warn("restore: the memory of some members is unknown", "members", unknown)
	}
	return unknown, nil
}

func size(bytes int64) string { return humanize.IBytes(uint64(bytes)) }

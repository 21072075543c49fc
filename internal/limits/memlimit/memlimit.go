// Package memlimit finds out how much memory this process may use, and shares it out among the state
// and the caches.
package memlimit

import (
	"cmp"
	"errors"
	"math"
	"os"
	"runtime/debug"
	"sync"

	automemlimit "github.com/KimMachineGun/automemlimit/memlimit"
	"github.com/dustin/go-humanize"
)

// Limit is the memory that a process may use.
type Limit struct {
	// Bytes is 0 when no limit is known.
	Bytes int64
	// Source is where the limit is set.
	Source string
}

const sourceRuntime = "GOMEMLIMIT"

// Detect returns the lowest of GOMEMLIMIT, the limits of the cgroup, what the limit on the data segment
// leaves of resident memory, and the memory of the machine, as they were at the first call.
func Detect() Limit { return detected() }

var detected = sync.OnceValue(func() Limit {
	// Each is 0 where it fails: the system has no such limit, or does not tell.
	cgroup, _ := automemlimit.FromCgroup()
	machine, _ := automemlimit.FromSystem()
	return lowest(
		Limit{debug.SetMemoryLimit(-1), sourceRuntime}, Limit{signed(cgroup), "cgroup"},
		Limit{signed(cgroupHigh(os.DirFS("/"))), "cgroup"},
		Limit{signed(residentUnder(dataLimit(), threadStacks())), "ulimit -d"}, Limit{signed(machine), "machine"})
})

func signed(bytes uint64) int64 { return int64(min(bytes, math.MaxInt64)) }

func lowest(limits ...Limit) (found Limit) {
	for _, l := range limits {
		if l.Bytes > 0 && l.Bytes < math.MaxInt64 && (found.Bytes == 0 || l.Bytes < found.Bytes) {
			found = l
		}
	}
	return found
}

// Enforce makes the garbage collector keep the process a fifth below the limit, unless GOMEMLIMIT is
// set. By its own rule it lets the heap double, whatever the limit is.
func (l Limit) Enforce() {
	if l.Bytes > 0 && os.Getenv(sourceRuntime) == "" {
		debug.SetMemoryLimit(l.Bytes - l.Bytes/5)
	}
}

// Cache is the bound of one cache: usual, or less where that is more than one part in so many of the limit.
func (l Limit) Cache(usual, parts int64) int64 {
	if l.Bytes == 0 {
		return usual
	}
	return min(usual, l.Bytes/parts)
}

// minBudget is the least budget that can be set, so that a forgotten unit is an error.
const minBudget = 64 << 10

// StateRoom is how many bytes all states that a node holds at one time may take, 0 without a limit.
//
// Of the limit, a quarter or 256 MiB, whichever is less, is left to the runtime, caches and buffers, and
// a fifth of the rest to the garbage collector.
func (l Limit) StateRoom() int64 { return (l.Bytes - min(l.Bytes/4, 256<<20)) / 5 * 4 }

// StateCapacity is the largest state that fits, 0 without a limit. It is the automatic budget, or up to twice that if
// an operator has taken the risk of a larger budget or of none (0).
func (l Limit) StateCapacity(budget int64) int64 {
	room := l.StateRoom()
	return max(room/2, min(cmp.Or(budget, room), room))
}

// StateBudget is the budget in bytes for a setting: a size, "off" (0), or "auto", which empty means too.
// That is half of StateRoom: a node that installs a snapshot holds two states.
func (l Limit) StateBudget(setting string) (int64, error) {
	switch setting {
	case "off":
		return 0, nil
	case "", "auto":
		return l.StateRoom() / 2, nil
	}
	bytes, err := humanize.ParseBytes(setting)
	if err != nil || bytes < minBudget || bytes > math.MaxInt64/4 {
		return 0, errors.New("must be auto, off or a size of at least 64KiB, such as 512MiB")
	}
	return int64(bytes), nil
}

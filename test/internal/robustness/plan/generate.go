package plan

import (
	"math/rand/v2"
	"time"
)

// Choices that are listed more than once are more likely.
var (
	sizes       = []int{3, 3, 5}
	victims     = []Role{Leader, Leader, Subject, Follower}
	laterFaults = []Fault{Kill, Kill, Pause, Partition, DiskFull}
	// A restore has the most ways to go wrong, and a wipe the worst.
	laterOperations = []Operation{Restore, Restore, Restore, Restore, Wipe, Wipe, Remove, Transfer, Snapshot, Restart, Rotate}
	// From less than an election timeout to longer than any timeout or backoff of the product.
	durations = []time.Duration{
		300 * time.Millisecond, time.Second, 2 * time.Second, 3 * time.Second, 12 * time.Second, 22 * time.Second, 30 * time.Second,
	}
)

// Generate returns the schedule of a seed. The first steps of any len(Operations) * len(Faults)
// consecutive seeds cross every operation with every fault.
func Generate(seed uint64) Schedule {
	r := rand.New(rand.NewPCG(seed, 0))
	s := Schedule{Seed: seed, Size: oneOf(r, sizes), Grown: r.IntN(2) == 0, Busy: r.IntN(2) == 0}
	operations, faults := uint64(len(Operations)), uint64(len(Faults))
	s.Steps = []Step{
		step(r, s.Size, Operations[seed%operations], Faults[seed/operations%faults]),
		step(r, s.Size, oneOf(r, laterOperations), oneOf(r, laterFaults)),
	}
	s.Grown = s.Grown || s.Does(Grow)
	return s
}

func step(r *rand.Rand, size int, op Operation, fault Fault) Step {
	s := Step{
		Operation: op, Subject: oneOf(r, []Role{Leader, Follower}), Pick: r.IntN(size), Downtime: oneOf(r, durations),
		Fault: fault, Point: oneOf(r, Points[op]), Victim: oneOf(r, victims), Outage: oneOf(r, durations),
		Kills: r.Perm(size)[:3], Overlap: r.IntN(3) > 0,
	}
	s.Kills = append(s.Kills, s.Kills[0])
	switch op {
	case Grow, Add, Transfer, Snapshot:
		s.Subject = Follower
	}
	switch op {
	case Restore, Grow, Add, Remove, Transfer, Rotate:
		s.Downtime = 0
	}
	return s
}

func oneOf[T any](r *rand.Rand, choices []T) T { return choices[r.IntN(len(choices))] }

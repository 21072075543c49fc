// Package plan turns a seed into a schedule of operations and faults. It does no I/O, and the same
// seed always gives the same schedule.
package plan

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// Operation is something that an operator does to a cluster.
type Operation string

// Grow, Add and Upgrade decide how the cluster starts, so they are only ever the first step.
const (
	Restore  Operation = "restore"
	Grow     Operation = "grow" // from one node to all
	Add      Operation = "add"  // the last node
	Remove   Operation = "remove"
	Wipe     Operation = "wipe"
	Transfer Operation = "transfer"
	Snapshot Operation = "snapshot" // a follower falls behind the log and installs one
	Restart  Operation = "restart"  // rolling
	Upgrade  Operation = "upgrade"  // rolling, from the previous release
	Rotate   Operation = "rotate"   // the CA and all certificates
)

// Operations are all operations.
var Operations = []Operation{Restore, Grow, Add, Remove, Wipe, Transfer, Snapshot, Restart, Upgrade, Rotate}

// Fault is what happens to one node during an operation.
type Fault string

// A Partition cuts the node off from its peers. Clients still reach it.
const (
	Kill      Fault = "kill"
	Pause     Fault = "pause"
	Partition Fault = "partition"
	DiskFull  Fault = "disk-full"
)

// Faults are all faults.
var Faults = []Fault{Kill, Pause, Partition, DiskFull}

// Point is a moment inside an operation that can be observed from outside the nodes.
type Point string

// The points. Points says which operation passes which.
const (
	Requested Point = "requested" // the request is being sent
	Staging   Point = "staging"   // the leader has begun to store the backup
	Switching Point = "switching" // the leader is about to replace the state
	Switched  Point = "switched"  // the first node holds the restored state
	Stopping  Point = "stopping"  // the subject got SIGTERM
	Down      Point = "down"      // the subject is about to be started
	Started   Point = "started"   // the subject answers on its HTTP port
	Admitted  Point = "admitted"  // the leader takes the subject in
	Recorded  Point = "recorded"  // the leader has changed a member record
	Allowed   Point = "allowed"   // the removed subject may join again
	Campaign  Point = "campaign"  // a node has become a candidate
	Elected   Point = "elected"   // a node has won the election
	Receiving Point = "receiving" // the subject is writing a snapshot
	Received  Point = "received"  // the snapshot is complete on its disk
	Mixed     Point = "mixed"     // half of the nodes have the new binary or certificate
	Last      Point = "last"      // the last node has started with the new binary
	Trusted   Point = "trusted"   // all nodes trust both CAs
	Dropped   Point = "dropped"   // the old CA is gone from the files
)

// Points are the points of each operation, in the order in which it passes them.
var Points = map[Operation][]Point{
	Restore:  {Requested, Staging, Switching, Switched},
	Grow:     {Started, Admitted, Recorded},
	Add:      {Down, Started, Admitted, Recorded},
	Remove:   {Requested, Recorded, Allowed},
	Wipe:     {Down, Started, Admitted, Recorded},
	Transfer: {Requested, Campaign, Elected},
	Snapshot: {Started, Receiving, Received},
	Restart:  {Stopping, Down, Started},
	Upgrade:  {Stopping, Started, Mixed, Last},
	Rotate:   {Trusted, Mixed, Dropped},
}

// Role names a node by what it is when a step begins.
type Role string

// The Subject is the node that an operation concerns or is sent to. A Follower that is a victim
// is not the subject.
const (
	Leader   Role = "leader"
	Follower Role = "follower"
	Subject  Role = "subject"
)

// Step is one operation with one fault, and the ordinary faults that follow it.
type Step struct {
	Operation Operation
	Subject   Role
	Pick      int           // chooses among followers
	Downtime  time.Duration // of the subject, if the operation stops it

	Fault  Fault
	Point  Point
	Victim Role
	Outage time.Duration // how long the fault lasts

	// Kills are the nodes, numbered from 0, that are then killed in turn with writes in between.
	// With Overlap each one dies just before the previous one is started again.
	Kills   []int
	Overlap bool
}

// Schedule is a cluster and what happens to it.
type Schedule struct {
	Seed uint64
	Size int
	// Grown clusters were founded by the first node alone, and all nodes keep the flags of that time.
	Grown bool
	// Busy clusters have clients all the time. Idle ones are written to only by the checks.
	Busy  bool
	Steps []Step
}

// Does reports whether a step has the operation.
func (s Schedule) Does(op Operation) bool {
	return slices.ContainsFunc(s.Steps, func(step Step) bool { return step.Operation == op })
}

// Suffers reports whether a step has the fault.
func (s Schedule) Suffers(f Fault) bool {
	return slices.ContainsFunc(s.Steps, func(step Step) bool { return step.Fault == f })
}

func (s Step) String() string {
	return fmt.Sprintf("%s (%s, downtime %s) with %s of the %s at %q for %s, then kills %v (overlap %t)",
		s.Operation, s.Subject, s.Downtime, s.Fault, s.Victim, s.Point, s.Outage, s.Kills, s.Overlap)
}

func (s Schedule) String() string {
	lines := []string{fmt.Sprintf("seed %d: %d nodes, grown %t, busy %t", s.Seed, s.Size, s.Grown, s.Busy)}
	for _, step := range s.Steps {
		lines = append(lines, step.String())
	}
	return strings.Join(lines, "; ")
}

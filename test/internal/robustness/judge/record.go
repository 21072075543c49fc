// Package judge decides whether the record of a robustness run keeps the cluster's promises. It
// does no I/O. All times are counted from the start of the run.
package judge

import (
	"time"

	"github.com/rollcall-io/rollcall/test/internal/linear"
)

// State maps the key of each instance to its value, which is never 0.
type State map[string]int

// ConfigKey is, in a State and a Request, the configuration that all clients swap. Watchers do not follow it.
const ConfigKey = "configuration"

// Outcome is what a client was told about a request.
type Outcome string

// A Refused request must have no effect. One of Unknown outcome may have one.
const (
	OK      Outcome = "ok"
	Refused Outcome = "refused"
	Unknown Outcome = "unknown"
)

// Request is one request about one instance. No two registrations have the same value.
type Request struct {
	Node, Key    string
	Kind         linear.Kind
	Value        int // written or read
	Expect       int `json:",omitempty"` // by a swap
	Call, Return time.Duration
	Outcome      Outcome
	Response     string `json:",omitempty"` // unless the outcome is OK
}

// Restore is one restore. At most one lies between two checkpoints.
type Restore struct {
	Call, Return time.Duration
	Outcome      Outcome
	Backup       State
	// Witness is an entry that was acknowledged after the backup and before Call. It is gone at the
	// next checkpoint if and only if the restore happened.
	Witness string
}

// Checkpoint is the cluster at rest, with no fault in force and no request in flight.
type Checkpoint struct {
	Call, Return time.Duration
	State        State // by linearizable reads
	// Lists are the local reads of the members and Watched the lists of the watchers, by name.
	Lists, Watched map[string]State
	Digests        map[string]string // by member; empty for one that gave none
	MissingBulk    int               // of the instances that were registered at the start, and never change
}

// Probe is a client that repeats a write on a node that is ready and connected to a majority.
type Probe struct {
	Node            string
	At, Took, Limit time.Duration
}

// Sighting is a node that serves clients as a member of a cluster.
type Sighting struct {
	Node, Cluster string
	At            time.Duration
}

// Span is a time in the life of a node.
type Span struct {
	Node        string
	From, Until time.Duration
}

// Record is all that was seen in one run.
type Record struct {
	// Requests are about a few instances that all clients change and read. Entries each register an
	// instance of their own, which nobody changes again.
	Requests, Entries []Request
	Restores          []Restore
	Checkpoints       []Checkpoint
	Probes            []Probe
	// Indexes are those that each watcher was given, in order.
	Indexes map[string][]uint64

	// Cluster is the id that the cluster had at the start.
	Cluster   string
	Sightings []Sighting
	// Waits are the times in which an emptied node listens for its old cluster before it founds one.
	Waits      []Span
	Partitions []Span

	// Problems are what the run itself ran into: a crash, or a wait that never ended.
	Problems []string
}

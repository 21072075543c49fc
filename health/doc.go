// Package health tracks heartbeats and leases of ephemeral instances on the leader, expires
// them, and runs the active probes of persistent instances. An instance that was registered
// over gRPC lives by its connection's session instead, which health/session keeps alive.
//
// When a lease was last renewed is known to the leader alone, in a table in memory that is
// made when its term begins and dropped when it ends (health/lease). Beats never enter the
// log; only what they change does: a flip of health, an eviction, a registration made by a
// full beat. A node that does not lead sends its clients' beats to the leader in batches, one
// in flight at a time, and answers with the leader's verdicts (health/forward). The age of
// silent leases survives a change of the leader (health/checkpoint).
//
// Expiry may be late and is never early. All arithmetic is on one node's monotonic clock, in
// durations; times of two nodes are never compared.
//
// The package starts no goroutine of its own accord. Monitor.Run (every node) and
// Monitor.Lead (a term of the leader) block, and have stopped and waited for all goroutines
// that they started when they return.
//
// This package and those below it are no API: any release may change them.
package health

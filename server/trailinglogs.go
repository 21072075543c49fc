package server

import "github.com/hashicorp/go-hclog"

// minTrailingLogs exceeds the uncommitted entries that a deposed leader can hold: four in
// flight, the two that begin a term and a change of members.
//
// hashicorp/raft v1.7.3 keeps a conflicting entry at the index of a snapshot that it installs,
// rejects the append that follows, and is sent the snapshot again without end
// (hashicorp/raft#697). If the leader's log reaches further back than such a tail is long,
// the conflict is resolved from the log.
const minTrailingLogs = 16

// trailingLogs is TrailingLogs, raised to the minimum with a warning.
func (o Options) trailingLogs(log hclog.Logger) uint64 {
	if o.TrailingLogs < minTrailingLogs {
		log.Warn("--trailing-logs is too low: a follower with conflicting entries could be sent the same snapshot forever; using the minimum",
			"given", o.TrailingLogs, "minimum", minTrailingLogs)
	}
	return max(o.TrailingLogs, minTrailingLogs)
}

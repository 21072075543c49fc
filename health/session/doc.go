// Package session keeps the sessions of client connections alive: the replicated records of
// gRPC connections that publish instances, see registry.Session.
//
// The node that holds the connections renews all its sessions in one message a second to the
// leader, exceptions only. The leader keeps one time for each start of a node (its epoch) and
// one for each exception; the members of an epoch come from the replicated state. An epoch
// that was silent for longer than the TTL loses its sessions through the log, in batches that
// name the term. A renewal is never a log entry.
//
// A node that cannot renew although there is a leader fences itself: its clients are sent
// elsewhere before the TTL is over. What a node's earlier starts left it closes itself when it
// was ready for the TTL and the leader has not.
//
// As in package health, expiry may be late and is never early; all times are durations on one
// node's monotonic clock, less the pauses of the process. The package starts no goroutine of
// its own accord: Manager.Run (every node) and Manager.Lead (a term of the leader) block, and
// have stopped and waited for all goroutines that they started when they return.
package session

// Package proposer brings commands into the log: it packs those that come one by one into
// batches that travel together, log entries on the leader and calls to the leader on the
// others, and finds out which of the two a command needs.
//
// A Queue holds what waits, bounded; Run sends it. A quiet queue sends at once, so an idle node
// adds no delay; a busy one gathers commands for a few milliseconds. Its goroutines are those of
// Queue.Run, which the caller starts and ends.
package proposer

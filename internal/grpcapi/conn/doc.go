// Package conn keeps the connections of the gRPC port: who they are, what they subscribe
// to, what is pushed to them and whether they still answer.
//
// One TCP connection is one client. Its calls and its stream belong together because they
// share it, and for no other reason. A connection that nothing is sent to has no goroutine
// here: the writer starts with the first message that waits and ends when none does, so
// one goroutine at most sends on a stream, and a client that doesn't read holds up nobody
// else. What waits are deliveries, never messages: each is rendered when it is sent, and has one
// unacknowledged message at most, so a slow client skips states instead of queueing them.
//
// Goroutines: the writers, which the stream's handler waits for, and Table.Run, which looks after
// acknowledgements and silent clients, and waits for those that end holds, resume postponed pushes and
// grant the budget.
package conn

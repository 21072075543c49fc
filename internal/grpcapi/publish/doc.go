// Package publish brings what connections want to publish into the registry and takes it
// out when they end.
//
// For each connection there is the set that its client wants in each service, and a
// reconciler that makes it so: one command in flight for the services that wait, with only the newest
// set of each, and what failed for a while is tried again as long as the connection
// lives, whatever the client was answered. So a client that never repeats a failed call (the
// Go client does not) still ends up as it asked, and publish, withdrawal and close of one
// service on one connection never overtake each other.
//
// Goroutines: a reconciler runs while its connection has something to publish, at first in the call;
// Manager.Run, and what it starts, closes sessions and hears of the cluster's. Close ends
// the former, the context of Run the latter; both are waited for.
package publish

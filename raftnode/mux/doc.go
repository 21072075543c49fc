// Package mux shares one TCP port between the Raft transport and the calls between
// nodes, and keeps strangers away from both.
//
// Connections are encrypted with TLS 1.3. One belongs to nobody until it has proven itself: within a second it must
// show that it knows the cluster secret, by proofs in both directions that are bound to the TLS session. If the nodes have
// certificates, it must also hold one of the cluster's. Both sides name themselves. Only then it
// is handed to the Raft or to the RPC listener. The number of unproven connections is
// bounded, and what is refused is counted and logged at a bounded rate.
//
// The mux owns one goroutine that accepts and one for each unproven connection and each
// slow lookup; Close ends them, closes every connection that ever passed through, and waits.
package mux

// Package push tells subscribers of changes: by UDP those clients of Nacos 1.x that
// asked for it in a query (Pusher), over their connections those of gRPC (Streams), and
// by streams of events whoever watches (Watches).
//
// Each node serves the subscribers that asked it, out of its own applied state. What is
// sent is always the state of the moment of sending, never a queued copy of an older
// one: per service there is one mark "changed", and whoever sends looks again
// afterwards. So a change is never lost to one that was being sent, a slow subscriber
// has nothing that could pile up, and time never runs backwards. What a list looks like
// is for the Renderer to say.
//
// Package schedule decides when a service's subscribers are due, for the Pusher and for
// those who hold a connection to their clients (Streams). Package udp has packets and the
// socket, package ring the events for watchers who come back.
//
// Goroutines: Pusher.Run starts a schedule, its senders and the reader of
// acknowledgements, Streams.Run a schedule and its senders, Watches.Run the dispatcher of
// events. All end with their context and wait for what they started.
package push

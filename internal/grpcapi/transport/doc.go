// Package transport is the gRPC port below the protocol: a listener that keeps hold of each
// connection, so that one can be closed from outside; TLS beside plain text on one port;
// and the settings of gRPC.
//
// grpc-go has no call that ends one client's connection, and ending its stream is not
// noticed by every client. So the address that a Socket shows gRPC is the Socket itself:
// whoever sees a connection's remote address can close it.
//
// Goroutines: a Listener has one from its first Accept, which Close ends and waits for.
package transport

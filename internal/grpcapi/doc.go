// Package grpcapi is the gRPC face of Nacos 2.x and 3.x: what their clients use to publish,
// subscribe and be pushed to, on the HTTP port plus 1000.
//
// A connection is handled by the node that holds it, out of that node's own state; only
// what publishes goes through the log. The parts are packages of their own: payload the
// envelope and the two gRPC services, message the JSON in it, transport the port,
// internal/wire the memory of messages, conn the connections with their subscriptions and pushes, publish what connections bring into the
// registry, fuzzy the watches of 3.x, render the lists, internal/configs the requests about
// configurations. This package puts them together
// and answers calls.
//
// How a failure is told is a part of the protocol. SDKs take an ErrorResponse for a fault of the
// connection, so it is for timeouts and the like; internal/refusal chooses the response to what
// the node refuses. A client whose connection is not known is told 301 and its connection is
// closed; its health check is not answered at all, since some clients take a 301 for good
// health.
//
// Goroutines: Server.Run starts gRPC's accept loop and the parts' own; gRPC runs each
// connection, call and stream in goroutines of its own, and Run waits for all of them.
package grpcapi

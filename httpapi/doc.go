// Package httpapi is the HTTP face of a node: the Nacos APIs v1, v2 and v3 for naming,
// configurations and accounts, rollcall's own API under /api/v1, probes and metrics.
// Like the packages below it, it is no API for other programs: its Go names can change in any release.
//
// The root holds what all routes share: the router (routes.go), what happens around a
// handler (middleware.go), permissions (authorize.go), how far a read must see
// (consistency.go), and which status an error gets (errors.go). A request and its answer
// are package request, what its parameters mean is form, what answers look like is
// encode. The handlers are in v1, v2, v3, native, watch and the packages of internal.
// A handler of a write parses, validates, makes a command, gives it to the Writer and
// writes the answer. The root starts no goroutines.
package httpapi

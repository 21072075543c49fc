package request

import (
	"net/http"
	"slices"
)

// Route is one method and path, with what must hold before its handler runs. Make one with
// Get, Post, Put, Patch or Delete.
type Route struct {
	// Method is the verb of the route, in capitals.
	Method string
	// Path is the whole path without a slash at its end. A part `:name` is a parameter.
	Path string
	// Access is what the route asks for.
	Access Access
	// Handler answers a request, or returns the error that is answered for it.
	Handler func(*Context) error
	// Dialect is the API that the route belongs to.
	Dialect Dialect
	// Audit says which commands of a route that writes go to the audit log.
	Audit Audit
}

// Audit is a policy of the audit log.
type Audit uint8

// The policies. Package audit decides which commands each of them leaves out.
const (
	AuditEverything          Audit = iota // every command
	AuditExceptEphemeral                  // for the routes at which SDKs register and deregister
	AuditExceptRegistrations              // for the gRPC port: leaves out persistent instances and sessions too
	AuditNothing                          // for heartbeats
)

// Audited returns the route with an audit policy.
func (rt Route) Audited(policy Audit) Route {
	rt.Audit = policy
	return rt
}

// Dialect is the conventions of one API: how it reads bodies and credentials, and how it reports errors.
type Dialect uint8

// The dialects. A handler finds its own in Context.V2, V3 and Native.
const (
	DialectV1     Dialect = iota // Nacos 1, probes and metrics: errors are plain text
	DialectV2                    // the open API of Nacos 2: errors have an envelope, parameters may be JSON
	DialectV3                    // Nacos 3: errors have an envelope, a path takes no slash at its end
	DialectNative                // /api/v1: errors are apiv1.Error, the handler reads the body
)

// In returns the route in a dialect.
func (rt Route) In(d Dialect) Route {
	rt.Dialect = d
	return rt
}

// Routes joins lists of routes and puts all of them in the dialect.
func (d Dialect) Routes(lists ...[]Route) []Route {
	routes := slices.Concat(lists...)
	for i := range routes {
		routes[i].Dialect = d
	}
	return routes
}

// Get is a route for GET.
func Get(path string, a Access, h func(*Context) error) Route {
	return Route{Method: http.MethodGet, Path: path, Access: a, Handler: h}
}

// Post is a route for POST.
func Post(path string, a Access, h func(*Context) error) Route {
	return Route{Method: http.MethodPost, Path: path, Access: a, Handler: h}
}

// Put is a route for PUT.
func Put(path string, a Access, h func(*Context) error) Route {
	return Route{Method: http.MethodPut, Path: path, Access: a, Handler: h}
}

// Patch is a route for PATCH.
func Patch(path string, a Access, h func(*Context) error) Route {
	return Route{Method: http.MethodPatch, Path: path, Access: a, Handler: h}
}

// Delete is a route for DELETE.
func Delete(path string, a Access, h func(*Context) error) Route {
	return Route{Method: http.MethodDelete, Path: path, Access: a, Handler: h}
}

// Paths under which Nacos 1 has its routes.
const (
	NamingPrefix  = "/nacos/v1/ns"
	ConsolePrefix = "/nacos/v1/console"
	CorePrefix    = "/nacos/v1/core"
	AuthPrefix    = "/nacos/v1/auth"
)

// Paths under which Nacos 2 has its open API. It answers JSON objects of code, message and
// data, errors too.
const (
	V2Prefix        = "/nacos/v2/"
	V2NamingPrefix  = "/nacos/v2/ns"
	V2ConsolePrefix = "/nacos/v2/console"
	V2CorePrefix    = "/nacos/v2/core"
)

// V3Prefix is the path of the client and admin APIs of Nacos 3, which answer like the open API.
const V3Prefix = "/nacos/v3/"

package request

import "net/http"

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
}

// Get is a route for GET.
func Get(path string, a Access, h func(*Context) error) Route {
	return Route{http.MethodGet, path, a, h}
}

// Post is a route for POST.
func Post(path string, a Access, h func(*Context) error) Route {
	return Route{http.MethodPost, path, a, h}
}

// Put is a route for PUT.
func Put(path string, a Access, h func(*Context) error) Route {
	return Route{http.MethodPut, path, a, h}
}

// Patch is a route for PATCH.
func Patch(path string, a Access, h func(*Context) error) Route {
	return Route{http.MethodPatch, path, a, h}
}

// Delete is a route for DELETE.
func Delete(path string, a Access, h func(*Context) error) Route {
	return Route{http.MethodDelete, path, a, h}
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

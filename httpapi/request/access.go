package request

import "github.com/rollcall-io/rollcall/auth"

// Access says what must hold before the handler of a route runs: what it needs of the
// node, and the permission that it asks for when the server runs with accounts. Every
// route declares one of the values below; the zero value is no declaration, and a test
// fails on it.
type Access struct {
	// State is what the route needs of the node.
	State Need
	// Right is what the caller must be allowed to do.
	Right Right
	// Writes tells that the right must be one to write.
	Writes bool
	// find is set by On. It is a pointer so that Access stays comparable.
	find *func(*Context) auth.Resource
}

// On returns a with its Right replaced: the caller needs the permission for the resource that find
// reads from the request's parameters. find must read them as the handler does, and must not block.
func (a Access) On(find func(*Context) auth.Resource) Access {
	a.Right, a.find = RightResource, &find
	return a
}

// Resource is what the function given to On finds in r; found is false if there is no such function.
func (a Access) Resource(r *Context) (resource auth.Resource, found bool) {
	if a.find == nil {
		return resource, false
	}
	return (*a.find)(r), true
}

// Need is what a route needs of the node.
type Need uint8

// What a route may need of the node.
const (
	NeedNothing    Need = iota // answered in every state of the node
	NeedReady                  // only while the node's condition serves
	NeedConsistent             // likewise, and the request may ask for consistency
)

// Right is what a caller must be allowed to do.
type Right uint8

// What a caller may have to be allowed. For another resource use Access.On, not another constant.
const (
	RightUndeclared    Right = iota // a route without a declaration: for administrators
	RightNone                       // nothing: login, liveness and readiness
	RightUser                       // any account: what shows nothing of a namespace
	RightService                    // the service that the request names, or its whole namespace
	RightNamespace                  // the whole namespace, whatever service the request names
	RightNative                     // the service that a request of the native API names, or its namespace
	RightDom                        // the service in `dom`, whatever else the request names
	RightStatusKey                  // the service in `key`, spelled as GET /instance/statuses has it
	RightEverywhere                 // the namespace that the request names, all of them when it names none
	RightAllNamespaces              // all namespaces, whatever the request names
	RightOwner                      // the account that the request names is the caller's, or administrator
	RightAdmin                      // administrator
	RightResource                   // the resource that the route finds itself, see Access.On
)

// The declarations of routes.
var (
	Probe       = Access{NeedNothing, RightNone, false, nil}
	Login       = Access{NeedReady, RightNone, false, nil}
	Reads       = Access{NeedConsistent, RightService, false, nil}
	Write       = Access{NeedReady, RightService, true, nil}
	Scans       = Access{NeedConsistent, RightNamespace, false, nil}
	NativeReads = Access{NeedConsistent, RightNative, false, nil}
	DomReads    = Access{NeedConsistent, RightDom, false, nil}
	StatusReads = Access{NeedConsistent, RightStatusKey, false, nil}
	Everywhere  = Access{NeedConsistent, RightEverywhere, false, nil}
	AllNames    = Access{NeedConsistent, RightAllNamespaces, false, nil}
	Shared      = Access{NeedConsistent, RightUser, false, nil}
	UserWrite   = Access{NeedReady, RightUser, true, nil}
	OwnWrite    = Access{NeedReady, RightOwner, true, nil}
	Figures     = Access{NeedNothing, RightUser, false, nil}
	AdminReads  = Access{NeedConsistent, RightAdmin, false, nil}
	AdminWrite  = Access{NeedReady, RightAdmin, true, nil}
)

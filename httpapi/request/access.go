package request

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
}

// Need is what a route needs of the node.
type Need uint8

// What a route may need of the node.
const (
	NeedNothing    Need = iota // answered in every state of the node
	NeedReady                  // not before the node was ready
	NeedConsistent             // likewise, and the request may ask for consistency
)

// Right is what a caller must be allowed to do.
type Right uint8

// What a caller may have to be allowed.
const (
	RightUndeclared    Right = iota // a route without a declaration: for administrators
	RightNone                       // nothing: login, liveness and readiness
	RightUser                       // any account: the route shows nothing of a namespace, or checks each service itself
	RightService                    // the service that the request names, or its whole namespace
	RightNamespace                  // the whole namespace, whatever service the request names
	RightNative                     // the service that a request of the native API names, or its namespace
	RightDom                        // the service in `dom`, whatever else the request names
	RightStatusKey                  // the service in `key`, spelled as GET /instance/statuses has it
	RightEverywhere                 // the namespace that the request names, all of them when it names none
	RightAllNamespaces              // all namespaces, whatever the request names
	RightOwner                      // the account that the request names is the caller's, or administrator
	RightAdmin                      // administrator
)

// The declarations of routes.
var (
	Probe       = Access{NeedNothing, RightNone, false}
	Login       = Access{NeedReady, RightNone, false}
	Reads       = Access{NeedConsistent, RightService, false}
	Write       = Access{NeedReady, RightService, true}
	Scans       = Access{NeedConsistent, RightNamespace, false}
	NativeReads = Access{NeedConsistent, RightNative, false}
	DomReads    = Access{NeedConsistent, RightDom, false}
	StatusReads = Access{NeedConsistent, RightStatusKey, false}
	Everywhere  = Access{NeedConsistent, RightEverywhere, false}
	AllNames    = Access{NeedConsistent, RightAllNamespaces, false}
	Shared      = Access{NeedConsistent, RightUser, false}
	UserWrite   = Access{NeedReady, RightUser, true}
	OwnWrite    = Access{NeedReady, RightOwner, true}
	Figures     = Access{NeedNothing, RightUser, false}
	AdminReads  = Access{NeedConsistent, RightAdmin, false}
	AdminWrite  = Access{NeedReady, RightAdmin, true}
)

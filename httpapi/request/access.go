package request

// Access says what must hold before the handler of a route runs: what it needs of the
// node, and the permission that it asks for of a caller who needs a login. Every
// route declares one of the values below; the zero value is no declaration, and a test
// fails on it.
type Access struct {
	// State is what the route needs of the node.
	State Need
	// Right is what the caller must be allowed to do.
	Right Right
	// Writes tells that the right must be one to write.
	Writes bool
	// Routine is for a route with RightAdmin that is no administration, and so needs no login under --auth=false.
	Routine bool
	// Guarded makes any route administration, without changing the permission that it asks for.
	Guarded bool
}

// Administration reports whether another machine needs a login for the route in every mode.
func (a Access) Administration() bool {
	forAdministrators := a.Right == RightAdmin || a.Right == RightOwner || a.Right == RightUndeclared
	return a.Guarded || forAdministrators && !a.Routine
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
	Probe       = Access{State: NeedNothing, Right: RightNone}
	Login       = Access{State: NeedReady, Right: RightNone}
	Reads       = Access{State: NeedConsistent, Right: RightService}
	Write       = Access{State: NeedReady, Right: RightService, Writes: true}
	Scans       = Access{State: NeedConsistent, Right: RightNamespace}
	NativeReads = Access{State: NeedConsistent, Right: RightNative}
	DomReads    = Access{State: NeedConsistent, Right: RightDom}
	StatusReads = Access{State: NeedConsistent, Right: RightStatusKey}
	Everywhere  = Access{State: NeedConsistent, Right: RightEverywhere}
	AllNames    = Access{State: NeedConsistent, Right: RightAllNamespaces}
	Shared      = Access{State: NeedConsistent, Right: RightUser}
	UserWrite   = Access{State: NeedReady, Right: RightUser, Writes: true}
	OwnWrite    = Access{State: NeedReady, Right: RightOwner, Writes: true}
	Figures     = Access{State: NeedNothing, Right: RightUser}
	AdminReads  = Access{State: NeedConsistent, Right: RightAdmin}
	AdminWrite  = Access{State: NeedReady, Right: RightAdmin, Writes: true}

	// These are for administrators too, but are no administration.
	RoutineReads   = Access{State: NeedConsistent, Right: RightAdmin, Routine: true}
	RoutineFigures = Access{State: NeedNothing, Right: RightAdmin, Routine: true}
	NamespaceWrite = Access{State: NeedReady, Right: RightAdmin, Writes: true, Routine: true}
)

package recovery

import "github.com/rollcall-io/rollcall/fsm"

// These are found by type assertion, which falls back silently when a signature changes.
var (
	_ offsetter = (*fsm.FSM)(nil)
	_ skipper   = (*fsm.FSM)(nil)
)

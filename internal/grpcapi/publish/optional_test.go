package publish

import "github.com/rollcall-io/rollcall/fsm"

// These are found by type assertion, which falls back silently when a signature changes.
var (
	_ returnState  = (*fsm.FSM)(nil)
	_ appliedState = (*fsm.FSM)(nil)
	_ waitingState = (*fsm.FSM)(nil)
)

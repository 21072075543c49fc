package server

import (
	"github.com/rollcall-io/rollcall/fsm"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/timeline"
	"github.com/rollcall-io/rollcall/internal/traffic/standing"
)

// apiState is the state as the HTTP and gRPC ports read it.
type apiState struct{ *fsm.FSM }

func (s apiState) Override(k registry.InstanceKey) *registry.Override {
	return s.Inspector().Override(k)
}

func (s apiState) StandingDrains() standing.Rules { return s.Inspector().StandingDrains() }

func (s apiState) Events(q timeline.Query) []*timeline.Event { return s.Inspector().Events(q) }

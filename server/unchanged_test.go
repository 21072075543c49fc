package server

import (
	"testing"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// racedState applies an equal registration just before it is asked about one.
type racedState struct{ applied uint64 }

func (s *racedState) Applied() uint64 { return s.applied }

func (s *racedState) Unchanged(command.Register) (registry.LeaseRef, bool) {
	s.applied++
	return registry.LeaseRef{}, true
}

func TestUnchanged_IndexCoversTheInstanceThatWasFound(t *testing.T) {
	if result, same := renewUnchanged(&racedState{applied: 7}, nil, command.Register{}); !same || result.Index != 8 {
		t.Errorf("same: %t, at index %d; the instance came with 8", same, result.Index)
	}
}

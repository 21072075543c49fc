package backup

import (
	"context"
	"errors"
	"slices"
	"testing"

	"github.com/rollcall-io/rollcall/internal/registry"
)

type memory struct {
	present int64
	rooms   map[string]int64
}

func (m memory) StateBytes() int64                      { return m.present }
func (m memory) Rooms(context.Context) map[string]int64 { return m.rooms }

func TestRestore_CountsThePresentStateAndNamesUnknownMembers(t *testing.T) {
	w, rooms := newWorld(t), map[string]int64{"n1": 1 << 30, "n2": 1 << 20, "n3": 0}
	restore := func(present int64, o RestoreOptions) (Result, error) {
		w.opts.Memory = memory{present, rooms}
		w.Service = New(w.opts)
		return w.Restore(t.Context(), w.file(t), o)
	}
	if _, err := restore(1<<20, RestoreOptions{}); !errors.Is(err, registry.ErrGuardFailed) || w.commands != 0 {
		t.Errorf("beside a full state: %v after %d commands", err, w.commands)
	}
	if _, err := restore(1<<20, RestoreOptions{IgnoreMemory: true}); err != nil {
		t.Errorf("insisted on: %v", err)
	}
	if r, err := restore(0, RestoreOptions{}); err != nil || !slices.Equal(r.MemoryUnknown, []string{"n3"}) {
		t.Errorf("beside an empty state: %+v, %v", r, err)
	}
}

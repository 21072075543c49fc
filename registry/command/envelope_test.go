package command

import (
	"context"
	"reflect"
	"testing"

	"github.com/rollcall-io/rollcall/registry"
)

// A member of an older version stops at an envelope, so none may be made before the level is reached.
func TestAnnotate(t *testing.T) {
	note := Note{Origin: registry.Origin{Addr: "10.0.0.9"}}
	ctx, cancel := context.WithCancel(WithNote(t.Context(), note))
	defer cancel()
	for name, c := range map[string]struct{ got, want Command }{
		"below the level":       {Annotate(ctx, Patch{}, LevelSessions), Patch{}},
		"without a note":        {Annotate(t.Context(), Patch{}, LevelOperations), Patch{}},
		"a kind without events": {Annotate(ctx, NoOp{}, LevelOperations), NoOp{}},
		"no command":            {Annotate(ctx, nil, LevelOperations), nil},
		"a condition stays": {
			Annotate(ctx, IfRevision(Patch{}, 0), LevelOperations),
			Envelope{Command: Patch{}, Note: note, IfRevision: new(uint64)},
		},
	} {
		if !reflect.DeepEqual(c.got, c.want) {
			t.Errorf("%s: %#v, want %#v", name, c.got, c.want)
		}
	}
}

package command

import (
	"reflect"
	"testing"

	"github.com/rollcall-io/rollcall/internal/registry"
)

// A member of an older version stops at an envelope, so none may be made before the level is reached.
func TestAnnotate(t *testing.T) {
	note := Note{Origin: registry.Origin{Addr: "10.0.0.9"}}
	for name, c := range map[string]struct{ got, want Command }{
		"below the level":       {Annotate(Patch{}, &note, LevelSessions), Patch{}},
		"without a note":        {Annotate(Patch{}, nil, LevelOperations), Patch{}},
		"a kind without events": {Annotate(NoOp{}, &note, LevelOperations), NoOp{}},
		"no command":            {Annotate(nil, &note, LevelOperations), nil},
		"a condition stays": {
			Annotate(IfRevision(Patch{}, 0), &note, LevelOperations),
			Envelope{Command: Patch{}, Note: note, IfRevision: new(uint64)},
		},
	} {
		if !reflect.DeepEqual(c.got, c.want) {
			t.Errorf("%s: %#v, want %#v", name, c.got, c.want)
		}
	}
}

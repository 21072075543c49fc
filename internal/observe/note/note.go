// Package note carries a command.Note in a context, from the handler that knows who asks to the
// proposer that knows whether the log may hold it.
package note

import (
	"context"

	"github.com/rollcall-io/rollcall/internal/registry/command"
)

type key struct{}

// carrier saves the second allocation that context.WithValue would cost every write.
type carrier struct {
	context.Context
	note command.Note
}

func (c *carrier) Value(k any) any {
	if k == (key{}) {
		return &c.note
	}
	return c.Context.Value(k)
}

// With returns a context under which proposed commands carry a note.
func With(ctx context.Context, n command.Note) context.Context { return &carrier{ctx, n} }

// From is the note of a context, nil without one. Do not modify it.
func From(ctx context.Context) *command.Note {
	n, _ := ctx.Value(key{}).(*command.Note)
	return n
}

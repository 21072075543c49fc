package configservice

import (
	"context"
	"errors"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// Relabel is a change of the attributes of a formal content.
type Relabel struct {
	Key    config.Key
	Author registry.Origin
	// Attributes are the new values of those that are not in Keep.
	Attributes config.Attributes
	Keep       config.Fields
	// Reserve is asked for the memory that writing the content again takes.
	Reserve func(bytes int64) error
}

// Relabel publishes the present content with other attributes, and never undoes a concurrent publish. It needs no permission
// to read. found is false if there is no content. Errors are those of Write and Reserve.
func (w Writer) Relabel(ctx context.Context, r Relabel) (found bool, err error) {
	if _, err := w.Target(config.Put, r.Key); err != nil {
		return false, err
	}
	if err := w.access.admit(ctx); err != nil {
		return false, err
	}
	for reserved := 0; ; {
		view, err := w.access.gate.service.confirmed(ctx)
		if err != nil {
			return false, err
		}
		present := view.Get(r.Key).Content("")
		if present == nil {
			return false, nil
		}
		op := config.Op{Action: config.Put, Key: r.Key, Value: present.Value, Keep: r.Keep, IfRevision: new(present.Revision)}
		op.Attributes = r.Attributes
		write := config.Write{Author: r.Author, Ops: []config.Op{op}}
		if more := WritingCost(write) - reserved; more > 0 {
			if err := r.Reserve(int64(more)); err != nil {
				return true, err
			}
			reserved += more
		}
		if _, err := w.Write(ctx, write); !errors.Is(err, registry.ErrGuardFailed) {
			return true, err
		}
	}
}

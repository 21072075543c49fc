package configservice

import (
	"context"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// Writer changes what one caller may change.
type Writer struct{ access Access }

// Writer is the caller's.
func (a Access) Writer() Writer { return Writer{a} }

// Target is a key that a caller may change. The zero Target holds nothing.
type Target struct{ key config.Key }

// Key is the key that was checked.
func (t Target) Key() config.Key { return t.key }

// Target checks an action on a key by its name alone, so before a content is read or unpacked. It does
// not validate the name. Write and WriteEach check again. The error is a *Denied.
func (w Writer) Target(action config.Action, k config.Key) (Target, error) {
	if err := w.access.permit(k, true); err != nil {
		return Target{}, err
	}
	if action == config.Purge && !w.access.who.Admin {
		return Target{}, &Denied{Write: true, Cause: ErrPurge}
	}
	return Target{k}, nil
}

// Allows reports whether the caller may publish under a key.
func (w Writer) Allows(k config.Key) bool { return w.access.ask(k, true) == nil }

// Write commits a write and returns when this node has applied it. A condition that does not hold is
// a registry.ErrGuardFailed. Other errors: *Denied, *config.Violation, Unavailable and those of the proposer;
// Apply refuses the eleventh gray content with a registry.ErrInvalid of the field "grays".
func (w Writer) Write(ctx context.Context, write config.Write) (command.Result, error) {
	for i := range write.Ops {
		if _, err := w.Target(write.Ops[i].Action, write.Ops[i].Key); err != nil {
			return command.Result{}, err
		}
	}
	if err := w.access.admit(ctx); err != nil {
		return command.Result{}, err
	}
	return w.access.gate.service.write(ctx, w.access.gate.via, write)
}

// WriteEach commits any number of operations on formal contents, as an import, a clone or a batch
// delete does, in as many log entries as it takes. Nothing is written unless all are valid and permitted.
// After any other error of Write the outcome says how far it came.
func (w Writer) WriteEach(ctx context.Context, author registry.Origin, ops []config.Op, p Policy) (Outcome, error) {
	for i := range ops {
		if err := ops[i].Validate(); err != nil {
			return Outcome{}, err
		}
		if _, err := w.Target(ops[i].Action, ops[i].Key); err != nil {
			return Outcome{}, err
		}
	}
	if err := w.access.admit(ctx); err != nil {
		return Outcome{}, err
	}
	return w.access.gate.service.writeEach(ctx, w.access.gate.via, author, ops, p)
}

// ReleaseHold ends the hold for good. Errors: *Denied and those of the proposer.
func (w Writer) ReleaseHold(ctx context.Context) (command.Result, error) {
	if !w.access.who.Admin {
		return command.Result{}, &Denied{Write: true, Cause: ErrHold}
	}
	return w.access.gate.via.Propose(ctx, config.HoldChange{Release: true})
}

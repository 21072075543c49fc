package apply

import (
	"fmt"

	"github.com/rollcall-io/rollcall/fsm/txn"
	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// checkCondition is the condition of command.IfRevision, if the envelope of c has one.
func checkCondition(t *txn.Tx, c command.Command, e *command.Envelope) error {
	switch {
	case e.IfRevision == nil:
		return nil
	case e.ComparesTag() && t.State.Rules().ComparesTags():
		return t.State.CheckTag(c, *e.IfRevision, t.Services.Get)
	}
	return checkRevision(t, c, *e.IfRevision)
}

func checkRevision(t *txn.Tx, c command.Command, want uint64) error {
	if create, is := c.(command.ServiceCreate); is && want == 0 && t.Services.Get(create.Key).OnlyBorrows() {
		return nil
	}
	switch target, have := revisionOf(t, c); {
	case target == "":
		return registry.Invalid("command", codec.KindName(t.Kind), "cannot be conditional")
	case have == want:
		return nil
	case have == 0:
		return registry.ErrGuardFailed.Because(fmt.Sprintf("%s does not exist, revision %d was expected", target, want))
	case want == 0:
		return registry.ErrGuardFailed.Because(fmt.Sprintf("%s exists already, with revision %d", target, have))
	default:
		return registry.ErrGuardFailed.Because(
			fmt.Sprintf("%s has revision %d, not %d: read it again and repeat the change", target, have, want))
	}
}

// revisionOf names what a command changes and gives its revision, 0 when it does not exist.
func revisionOf(t *txn.Tx, c command.Command) (target string, revision uint64) {
	if key, found := command.KeyOf(c); found {
		if in := t.Instances.Get(key); in != nil {
			revision = in.Revision()
		}
		return "instance", revision
	}
	switch c := c.(type) {
	case command.ServiceCreate:
		return "service", serviceRevision(t, c.Key)
	case command.ServiceUpdate:
		return "service", serviceRevision(t, c.Key)
	case command.ServiceDelete:
		return "service", serviceRevision(t, c.Key)
	case command.ClusterUpdate:
		return "service", serviceRevision(t, c.Key)
	case command.MetadataBatch:
		return "service", serviceRevision(t, c.Service)
	case command.OverrideSet:
		return "override", overrideRevision(t, c.Override.Key)
	case command.OverrideClear:
		return "override", overrideRevision(t, c.Key)
	}
	return "", 0
}

func serviceRevision(t *txn.Tx, k registry.ServiceKey) uint64 {
	if svc := t.Services.Get(k); svc != nil {
		return svc.Revision
	}
	return 0
}

func overrideRevision(t *txn.Tx, k registry.InstanceKey) uint64 {
	if o := t.State.Overrides.Get(k); o != nil {
		return o.Revision
	}
	return 0
}

package apply

import (
	"strconv"

	"github.com/rollcall-io/rollcall/fsm/state"
	"github.com/rollcall-io/rollcall/fsm/txn"
	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

func switchSet(t *txn.Tx, c command.SwitchSet) command.Result {
	next, err := t.State.Switches.With(c.Entry, c.Value)
	if err != nil {
		return t.Refuse(err)
	}
	if next == t.State.Switches {
		return t.Done(false)
	}
	t.DropRecord(codec.AppendSwitches(t.Scratch(), t.State.Switches))
	t.State.Switches = next
	t.AddRecord(codec.AppendSwitches(t.Scratch(), next))
	return t.Done(true)
}

func clusterInit(t *txn.Tx, c command.ClusterInit) command.Result {
	own := &t.State.Globals.ClusterID
	switch {
	case c.ClusterID == "":
		return t.Refuse(registry.Invalid("clusterId", "", "must not be empty"))
	case *own == c.ClusterID:
		return t.Done(false)
	case *own != "":
		return t.Refuse(registry.ErrGuardFailed.Because("cluster id is " + *own + " already"))
	}
	*own = t.Texts.Get(c.ClusterID)
	return t.Done(true)
}

func termStart(t *txn.Tx, c command.TermStart) command.Result {
	if c.Term != t.Term {
		return t.Refuse(registry.ErrGuardFailed.Because("entry belongs to term " + strconv.FormatUint(t.Term, 10)))
	}
	t.State.Globals.TermStart = t.Term
	return t.Done(false)
}

func featureLevel(t *txn.Tx, c command.FeatureLevel) command.Result {
	own := &t.State.Globals.Level
	if c.Level < *own {
		return t.Refuse(registry.ErrGuardFailed.Because("feature level is " + strconv.Itoa(int(*own)) + " already"))
	}
	changed := c.Level > *own
	if !t.State.Rules().ForgetsNamespaces() && state.Rules(c.Level).ForgetsNamespaces() {
		for _, id := range t.State.Reg.Namespaces() {
			t.Services.ForgetUnusedNamespace(id) // those that the level before kept
		}
	}
	*own = c.Level
	return t.Done(changed)
}

func membersSet(t *txn.Tx, c command.MembersSet) command.Result {
	next, err := t.State.Members.With(c.Records, t.Index, t.Now)
	if err != nil {
		return t.Refuse(err)
	}
	t.State.SetMembers(next)
	return t.Done(true)
}

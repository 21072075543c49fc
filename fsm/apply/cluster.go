package apply

import (
	"strconv"

	"github.com/rollcall-io/rollcall/fsm/state"
	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/registry"
	"github.com/rollcall-io/rollcall/registry/command"
)

func (t *Tx) switchSet(c command.SwitchSet) command.Result {
	next, err := t.state.Switches.With(c.Entry, c.Value)
	if err != nil {
		return t.refuse(err)
	}
	if next == t.state.Switches {
		return t.done(false)
	}
	t.state.Sum.Sub(t.hashSwitches())
	t.state.Switches = next
	t.state.Sum.Add(t.hashSwitches())
	return t.done(true)
}

func (t *Tx) hashSwitches() state.Sum {
	t.buf = codec.AppendSwitches(t.buf[:0], t.state.Switches)
	return state.HashOf(t.buf)
}

func (t *Tx) namespaceCreate(c command.NamespaceCreate) command.Result {
	if err := registry.ValidateNamespaceRecord(c.Namespace); err != nil {
		return t.refuse(err)
	}
	if _, found := t.state.Namespaces[c.Namespace.ID]; found {
		return t.refuse(registry.ErrNamespaceExists)
	}
	t.setNamespace(c.Namespace)
	return t.done(true)
}

func (t *Tx) namespaceUpdate(c command.NamespaceUpdate) command.Result {
	before, found := t.state.Namespaces[c.Namespace.ID]
	if !found {
		return t.refuse(registry.ErrNamespaceNotFound)
	}
	if err := registry.ValidateNamespaceRecord(c.Namespace); err != nil {
		return t.refuse(err)
	}
	if before == c.Namespace {
		return t.done(false)
	}
	t.dropNamespace(before)
	t.setNamespace(c.Namespace)
	return t.done(true)
}

func (t *Tx) namespaceDelete(c command.NamespaceDelete) command.Result {
	// The services at work count as well.
	t.settleEdits()
	record, found := t.state.Namespaces[c.ID]
	known := t.state.Reg.Known(c.ID)
	if !found && !known {
		return t.refuse(registry.ErrNamespaceNotFound)
	}
	if n := t.state.Reg.Size(c.ID); n > 0 {
		return t.refuse(registry.ErrNamespaceNotEmpty.Because("namespace holds " + strconv.Itoa(n) + " services"))
	}
	if known {
		forget(t, c.ID)
	}
	if found {
		t.dropNamespace(record)
	}
	return t.done(true)
}

// forget takes a namespace without services off the known ones.
func forget(t *Tx, id string) {
	t.state.Reg.DropNamespace(id)
	t.buf = codec.AppendKnown(t.buf[:0], id)
	t.state.Sum.Sub(state.HashOf(t.buf))
}

// forgetBereft forgets the namespaces whose last service the entry at work deleted: what
// use alone had made goes with its use, or every name that anybody ever tried would stay
// for ever. A namespace that has a record stays. Below LevelSessions all stay.
func forgetBereft(t *Tx) {
	for _, id := range t.bereft {
		if t.state.Globals.Level >= command.LevelSessions {
			forgetEmpty(t, id)
		}
	}
	t.bereft = t.bereft[:0]
}

// forgetEmpty forgets a known namespace if it has neither services nor a record.
func forgetEmpty(t *Tx, id string) {
	// Each edit of the batch deletes one service at most.
	if t.state.Reg.Size(id) > len(t.order) {
		return
	}
	t.settleEdits() // the services at work count as well
	if _, found := t.state.Namespaces[id]; !found && t.state.Reg.Known(id) && t.state.Reg.Size(id) == 0 {
		forget(t, id)
	}
}

func (t *Tx) setNamespace(n registry.Namespace) {
	n = registry.Namespace{ID: t.texts.Get(n.ID), Name: t.texts.Get(n.Name), Description: t.texts.Get(n.Description)}
	t.state.Namespaces[n.ID] = n
	t.state.Sum.Add(t.hashNamespace(n))
}

func (t *Tx) dropNamespace(n registry.Namespace) {
	delete(t.state.Namespaces, n.ID)
	t.state.Sum.Sub(t.hashNamespace(n))
}

func (t *Tx) hashNamespace(n registry.Namespace) state.Sum {
	t.buf = codec.AppendNamespace(t.buf[:0], n)
	return state.HashOf(t.buf)
}

func (t *Tx) clusterInit(c command.ClusterInit) command.Result {
	own := &t.state.Globals.ClusterID
	switch {
	case c.ClusterID == "":
		return t.refuse(registry.Invalid("clusterId", "", "must not be empty"))
	case *own == c.ClusterID:
		return t.done(false)
	case *own != "":
		return t.refuse(registry.ErrGuardFailed.Because("cluster id is " + *own + " already"))
	}
	*own = t.texts.Get(c.ClusterID)
	return t.done(true)
}

func (t *Tx) termStart(c command.TermStart) command.Result {
	if c.Term != t.term {
		return t.refuse(registry.ErrGuardFailed.Because("entry belongs to term " + strconv.FormatUint(t.term, 10)))
	}
	t.state.Globals.TermStart = t.term
	return t.done(false)
}

func (t *Tx) featureLevel(c command.FeatureLevel) command.Result {
	own := &t.state.Globals.Level
	if c.Level < *own {
		return t.refuse(registry.ErrGuardFailed.Because("feature level is " + strconv.Itoa(int(*own)) + " already"))
	}
	changed := c.Level > *own
	if *own < command.LevelSessions && c.Level >= command.LevelSessions {
		for _, id := range t.state.Reg.Namespaces() {
			forgetEmpty(t, id) // those that the level before kept
		}
	}
	*own = c.Level
	return t.done(changed)
}

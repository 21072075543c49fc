package apply

import (
	"slices"
	"strconv"

	"github.com/rollcall-io/rollcall/fsm/txn"
	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/limits/usage"
	"github.com/rollcall-io/rollcall/registry"
	"github.com/rollcall-io/rollcall/registry/command"
)

func namespaceCreate(t *txn.Tx, c command.NamespaceCreate) command.Result {
	if err := registry.ValidateNamespaceRecord(c.Namespace); err != nil {
		return t.Refuse(err)
	}
	if _, found := t.State.Namespaces[c.Namespace.ID]; found {
		return t.Refuse(registry.ErrNamespaceExists)
	}
	setNamespace(t, c.Namespace)
	return t.Done(true)
}

func namespaceUpdate(t *txn.Tx, c command.NamespaceUpdate) command.Result {
	before, found := t.State.Namespaces[c.Namespace.ID]
	if !found {
		return t.Refuse(registry.ErrNamespaceNotFound)
	}
	if err := registry.ValidateNamespaceRecord(c.Namespace); err != nil {
		return t.Refuse(err)
	}
	if before == c.Namespace {
		return t.Done(false)
	}
	dropNamespace(t, before)
	setNamespace(t, c.Namespace)
	return t.Done(true)
}

func namespaceDelete(t *txn.Tx, c command.NamespaceDelete) command.Result {
	services := t.Services.Prune(c.ID)
	record, found := t.State.Namespaces[c.ID]
	known := t.State.Reg.Known(c.ID)
	_, limited := t.State.Quotas.Of(c.ID)
	configs, histories := configsIn(t, c.ID)
	if n := len(t.State.StandingDrains.In(c.ID)); n > 0 { // clients can register there again at any time
		return t.Refuse(registry.ErrNamespaceNotEmpty.Because("namespace holds " + strconv.Itoa(n) + " standing drains"))
	}
	if err := unlessFallback(t, c.ID); err != nil {
		return t.Refuse(err)
	}
	inside := func(d *config.Draft) bool { return d.Namespace() == c.ID }
	drafted := slices.ContainsFunc(t.State.Configs.Drafts, inside)
	if !found && !known && !limited && !drafted && configs+len(histories) == 0 {
		return t.Refuse(registry.ErrNamespaceNotFound)
	}
	if services > 0 {
		return t.Refuse(registry.ErrNamespaceNotEmpty.Because("namespace holds " + strconv.Itoa(services) + " services"))
	}
	if configs > 0 {
		return t.Refuse(registry.ErrNamespaceNotEmpty.Because("namespace holds " + strconv.Itoa(configs) + " configurations"))
	}
	for _, history := range histories {
		purgeConfig(t, history)
	}
	t.State.DropDrafts(inside)
	if known {
		t.Services.ForgetNamespace(c.ID)
	}
	if found {
		dropNamespace(t, record)
	}
	if limited {
		t.State.SetQuota(registry.Quota{Namespace: c.ID})
	}
	return t.Done(true)
}

func setNamespace(t *txn.Tx, n registry.Namespace) {
	n = registry.Namespace{ID: t.Texts.Get(n.ID), Name: t.Texts.Get(n.Name), Description: t.Texts.Get(n.Description)}
	t.State.Namespaces[n.ID] = n
	t.State.Ledger().AddBytes(n.ID, usage.Namespace(n))
	t.AddRecord(codec.AppendNamespace(t.Scratch(), n))
}

func dropNamespace(t *txn.Tx, n registry.Namespace) {
	delete(t.State.Namespaces, n.ID)
	t.State.Ledger().AddBytes(n.ID, -usage.Namespace(n))
	t.DropRecord(codec.AppendNamespace(t.Scratch(), n))
}

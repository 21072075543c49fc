package apply

import (
	"github.com/dustin/go-humanize/english"

	"github.com/rollcall-io/rollcall/fsm/txn"
	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/config/dependents"
	"github.com/rollcall-io/rollcall/internal/limits/usage"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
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
	configs := liveConfigsIn(t, c.ID)
	set := dependents.Of(c.ID, &t.State.Configs.View, t.State.Accounts, t.State.Fallbacks)
	if n := len(t.State.StandingDrains.In(c.ID)); n > 0 { // clients can register there again at any time
		return t.Refuse(registry.ErrNamespaceNotEmpty.Because("namespace holds "+english.Plural(n, "standing drain", "")).Caused(registry.CauseHasStandingDrains, n))
	}
	if err := unlessFallback(t, c.ID); err != nil {
		return t.Refuse(err)
	}
	exists := found || known || limited || configs+len(set.Drafts)+len(set.Histories) > 0
	onlyNamed := (c.Confirmed || c.Cautious) && len(set.Items()) > 0
	if !exists && !onlyNamed {
		return t.Refuse(registry.ErrNamespaceNotFound)
	}
	if services > 0 {
		return t.Refuse(registry.ErrNamespaceNotEmpty.Because("namespace holds "+english.Plural(services, "service", "")).Caused(registry.CauseHasServices, services))
	}
	if configs > 0 {
		return t.Refuse(registry.ErrNamespaceNotEmpty.Because("namespace holds "+english.Plural(configs, "configuration", "")).Caused(registry.CauseHasConfigs, configs))
	}
	if t.State.Rules().EndsNamespaceAccess() {
		if err := set.Refusal(c); err != nil {
			return t.Refuse(err)
		}
		endAccess(t, set)
	}
	for _, history := range set.Histories {
		purgeConfig(t, history)
	}
	t.State.DropDrafts(func(d *config.Draft) bool { return d.Namespace() == c.ID })
	t.State.DropDecisions(func(d *config.Decision) bool { return d.Draft.Namespace() == c.ID })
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

// endAccess leaves nothing by which others could reach a later namespace with the same id.
func endAccess(t *txn.Tx, set dependents.Set) {
	setAccounts(t, set.WithoutAccess(t.State.Accounts))
	for _, r := range set.Fallbacks {
		_ = t.SetFallback(set.WithoutSource(r)) // only a rule that grows can exceed a limit
	}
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

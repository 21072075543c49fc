package apply

import (
	"strings"

	"github.com/rollcall-io/rollcall/fsm/txn"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/registry/timeline"
	"github.com/rollcall-io/rollcall/internal/traffic/fallback"
)

func fallbackSet(t *txn.Tx, c fallback.Rule) command.Result {
	r, err := fallback.NewRule(c)
	if err != nil {
		return t.Refuse(err)
	}
	if t.State.Fallbacks.Has(r) {
		return t.Done(false)
	}
	if err := t.SetFallback(r); err != nil {
		return t.Refuse(err)
	}
	return t.Done(true)
}

// deleteBorrower deletes the settings of an empty service that borrows. Its record stays, because that carries the stamp.
func deleteBorrower(t *txn.Tx, svc *registry.Service, cleanup bool) command.Result {
	switch {
	case cleanup:
		return t.Refuse(registry.ErrGuardFailed)
	case !svc.Manual:
		return t.Refuse(registry.ErrInvalid.Because("service falls back to " + fallback.From(svc) +
			" by a rule of namespace " + svc.Key.Namespace + ", and has nothing of its own to delete"))
	}
	e := t.Services.Edit(svc.Key)
	e.Draft.SetSpec(registry.ServiceSpec{Selector: registry.Selector{Type: registry.SelectorNone}})
	own := e.Draft.Service()
	own.Manual, own.Ephemeral, own.Clusters = false, false, nil
	t.State.DismissOutage(e.Key, t.Now)
	t.Services.SettingsChanged(e)
	t.Timeline.Service(e.Key, timeline.ServiceDeleted, "")
	return t.Done(true)
}

// unlessFallback keeps programs that do not know fallbacks from erasing one with its namespace.
func unlessFallback(t *txn.Tx, namespace string) error {
	for _, r := range t.State.Fallbacks.All() {
		if r.Namespace == namespace {
			return registry.ErrNamespaceNotEmpty.Because(r.String()+" has a fallback: remove it first, with rollcall namespaces set "+
				strings.Replace(r.String(), "/", " -g ", 1)+" --fallback none, and let the services that used it be cleaned up").Caused(registry.CauseHasFallback, r)
		}
	}
	return nil
}

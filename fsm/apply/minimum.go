package apply

import (
	"strconv"

	"github.com/rollcall-io/rollcall/fsm/txn"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/registry/timeline"
)

// serviceMinimum does not mark the service as made by hand, since that would turn its protection on.
func serviceMinimum(t *txn.Tx, c command.ServiceMinimum) command.Result {
	if err := registry.ValidateServiceKey(c.Key); err != nil {
		return t.Refuse(err)
	}
	svc, wanted := t.Services.Get(c.Key), minimumText(c.MinInstances)
	switch n := c.MinInstances; {
	case n != nil && (*n < 0 || *n > registry.MaxInstances):
		return t.Refuse(registry.Invalid("minInstances", wanted, "must be from 0 to "+strconv.Itoa(registry.MaxInstances)).Caused(registry.CauseOutOfRange, registry.MaxInstances))
	case svc == nil && n == nil:
		return t.Refuse(registry.ErrServiceNotFound)
	case svc != nil && minimumText(svc.MinInstances) == wanted:
		return t.Done(false)
	}
	e := t.Services.Edit(c.Key)
	e.Draft.Service().MinInstances = c.MinInstances
	if svc == nil {
		t.Services.SettingsChanged(e)
		t.Timeline.Service(e.Key, timeline.ServiceCreated, "")
	}
	t.Timeline.Service(e.Key, timeline.ServiceEdited, "minInstances "+wanted)
	return t.Done(true)
}

func minimumText(n *int) string {
	if n == nil {
		return "unset"
	}
	return strconv.Itoa(*n)
}

package traffic

import (
	"context"
	"net/http"
	"slices"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/inspect"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/plans"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// changeEach is for a 1.4.0 node, which has no route for a host's drain.
func (d hostDrain) changeEach(ctx context.Context) (items []apiv1.HostDrainItem, err error) {
	keys, err := d.keys(ctx)
	if err != nil {
		return nil, err
	}
	method := http.MethodPut
	if d.undoing {
		method = http.MethodDelete
	}
	var all tally
	for _, key := range keys {
		r, err := sendDrain(ctx, d.Session, method, key, d.edit.limit, true)
		all.add(r.Changed, err)
		items = append(items, apiv1.HostDrainItem{InstanceKey: key, Outcome: r.Outcome, Changed: r.Changed, Override: r.Override})
	}
	if err := all.failure("instances"); err != nil || !d.undoing {
		return items, err
	}
	instances, err := inspect.ListInstances(ctx, d.Session, api.InstanceQuery(d.scope))
	if err != nil {
		return nil, cli.Exitf(cli.ExitDiffers, "the drain has ended, but it is unknown whether the instances take traffic: %v", err)
	}
	for _, in := range instances {
		if i := slices.Index(keys, in.InstanceKey); i >= 0 && !in.Enabled {
			items[i].Disabled = disabledBy(in)
		}
	}
	return items, nil
}

// keys are those of the instances and, for an undo, of the drains that have outlived theirs.
func (d hostDrain) keys(ctx context.Context) (keys []apiv1.InstanceKey, err error) {
	instances, err := inspect.ListInstances(ctx, d.Session, api.InstanceQuery(d.scope))
	for _, in := range instances {
		keys = append(keys, in.InstanceKey)
	}
	if err != nil || !d.undoing {
		return keys, err
	}
	overrides, err := overridesAt(ctx, d.Session, d.scope)
	for _, o := range overrides {
		if drained(o) && !slices.Contains(keys, o.InstanceKey) {
			keys = append(keys, o.InstanceKey)
		}
	}
	return inspect.SortByInstance(keys, func(key apiv1.InstanceKey) apiv1.InstanceKey { return key }), err
}

// awaitEach waits for one instance at a time, since a 1.4.0 node has no wait for a host.
func (d hostDrain) awaitEach(ctx context.Context, plan *plans.Plan, items []apiv1.HostDrainItem) error {
	var keys []apiv1.InstanceKey
	for _, item := range items {
		keys = append(keys, item.InstanceKey)
	}
	if d.undoing {
		return await(ctx, d.Session, plan, undrain{host: true}, keys...)
	}
	return await(ctx, d.Session, plan, removal{}, keys...)
}

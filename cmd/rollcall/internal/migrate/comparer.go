package migrate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/migrate/nacos"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/migrate/plan"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/system/clock"
)

// comparer asks both registries the same questions.
type comparer struct {
	*migration
	all   bool // also services without subscribers
	quiet bool // no progress bars
}

// compare returns the differences that two readings in a row show: a single reading also shows
// the changes that a bridge is about to carry over. It includes the services of earlier
// differences, so that these do not seem to end with their last subscriber.
func (c comparer) compare(ctx context.Context, earlier []plan.Difference) (comparison, error) {
	services, err := c.services(ctx)
	r := comparison{Services: len(services), Differences: []plan.Difference{}, namespaces: namespacesOf(services)}
	if err == nil && !c.all {
		services, err = c.inUse(ctx, services)
	}
	if err != nil {
		return r, err
	}
	r.Compared = len(services)
	first, err := c.differences(ctx, distinct(append(services, servicesOf(earlier)...)))
	if err != nil || len(first) == 0 {
		return r, err
	}
	if !clock.Sleep(ctx, c.interval) {
		return r, ctx.Err()
	}
	second, err := c.differences(ctx, servicesOf(first))
	r.Differences = append(r.Differences, without(second, without(second, first))...)
	return r, err
}

// services lists the services of both registries.
func (c comparer) services(ctx context.Context) (keys []apiv1.ServiceKey, err error) {
	if keys, err = c.API.OwnServices(ctx, c.namespaces...); err != nil {
		return nil, err
	}
	theirs, err := c.source.Services(ctx, c.namespaces, namespacesOf(keys)...)
	return distinct(append(keys, theirs...)), err
}

// inUse returns the services with a subscriber on either side. If there is none it returns
// all: clients that only poll are no subscribers, and an empty comparison proves nothing.
func (c comparer) inUse(ctx context.Context, services []apiv1.ServiceKey) ([]apiv1.ServiceKey, error) {
	ours, err := api.ListIn[apiv1.ServiceKey](ctx, c.API, api.Path("subscribers"), c.namespaces)
	if err != nil {
		return nil, err
	}
	idle := without(services, ours)
	theirs, err := collect(ctx, c.bar("selecting", idle), idle, func(ctx context.Context, key apiv1.ServiceKey,
	) ([]apiv1.ServiceKey, error) {
		subscribed, err := c.source.Subscribed(ctx, key)
		if subscribed || nacos.IsRefusal(err) { // in doubt, compare it
			return []apiv1.ServiceKey{key}, nil
		}
		return nil, err
	})
	if used := without(services, without(idle, theirs)); len(used) > 0 {
		return used, err
	}
	return services, err
}

func (c comparer) differences(ctx context.Context, services []apiv1.ServiceKey) ([]plan.Difference, error) {
	return collect(ctx, c.bar("comparing", services), services, c.ask)
}

// ask compares one service. A registry that refuses it makes a difference in the field "answer".
func (c comparer) ask(ctx context.Context, key apiv1.ServiceKey) ([]plan.Difference, error) {
	refused := plan.Difference{InstanceKey: apiv1.InstanceKey{ServiceKey: key}, Field: "answer"}
	theirs, err := c.source.Discover(ctx, key) // its rate limit paces both requests
	if refusal, ok := errors.AsType[*nacos.Error](err); ok {
		refused.Nacos = fmt.Sprintf("refused (%d)", refusal.Status)
	} else if err != nil {
		return nil, err
	}
	ours, err := c.offered(ctx, key)
	if api.Status(err) != 0 {
		refused.Rollcall = fmt.Sprintf("refused (%d)", api.Status(err))
	} else if err != nil {
		return nil, err
	}
	if refused.Nacos != "" || refused.Rollcall != "" {
		refused.Nacos, refused.Rollcall = cmp.Or(refused.Nacos, "ok"), cmp.Or(refused.Rollcall, "ok")
		return []plan.Difference{refused}, nil
	}
	found := plan.Compare(theirs, ours)
	if !slices.ContainsFunc(found, func(d plan.Difference) bool { return d.Field == "state" && d.Nacos != "absent" }) {
		return found, nil
	}
	// The list of the source may show dead instances as healthy, by a rule that depends on its release.
	service, actual, err := c.source.Service(ctx, key)
	if nacos.IsRefusal(err) {
		return found, nil
	}
	actual = plan.Offered(actual, service.ProtectThreshold)
	for i, in := range theirs {
		if j := slices.IndexFunc(actual, func(a plan.Instance) bool { return a.InstanceKey == in.InstanceKey }); j >= 0 {
			theirs[i].Healthy = actual[j].Healthy
		}
	}
	return plan.Compare(theirs, ours), err
}

// offered reads what rollcall gives consumers. The native API depends neither on --context-path nor on --v1-compat.
func (c comparer) offered(ctx context.Context, key apiv1.ServiceKey) ([]plan.Instance, error) {
	var service apiv1.Service
	if err := c.API.Get(ctx, api.Path("service"), api.ServiceQuery(key), &service); api.IsNotFound(err) {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	listed, err := api.List[apiv1.Instance](ctx, c.API, api.Path("instances"), api.ServiceQuery(key))
	var all []plan.Instance
	for _, in := range listed {
		if in.ServiceKey == key {
			all = append(all, plan.FromRollcall(in))
		}
	}
	return plan.Offered(all, service.ProtectThreshold), err
}

func (c comparer) bar(label string, services []apiv1.ServiceKey) *output.Progress {
	bar := c.Progress(label).Of(len(services), "service")
	if c.quiet {
		bar.End()
	}
	return bar
}

// collect joins the results of ask for all keys, in their order.
func collect[K, T any](ctx context.Context, bar *output.Progress, keys []K, ask func(context.Context, K) ([]T, error)) ([]T, error) {
	results := make([][]T, len(keys))
	defer bar.End()
	err := api.Each(ctx, keys, func(ctx context.Context, i int, key K) (err error) {
		defer bar.Add(1)
		results[i], err = ask(ctx, key)
		return err
	})
	return slices.Concat(results...), err
}

func servicesOf(differences []plan.Difference) (keys []apiv1.ServiceKey) {
	for _, d := range differences {
		keys = append(keys, d.ServiceKey)
	}
	return distinct(keys)
}

func namespacesOf(keys []apiv1.ServiceKey) (ids []string) {
	for _, key := range keys {
		ids = append(ids, key.Namespace)
	}
	return slices.Compact(ids)
}

func distinct(keys []apiv1.ServiceKey) []apiv1.ServiceKey {
	slices.SortFunc(keys, plan.CompareServices)
	return slices.Compact(keys)
}

// without returns the items that are not among others.
func without[T comparable](items, others []T) []T {
	drop := map[T]bool{}
	for _, item := range others {
		drop[item] = true
	}
	return slices.DeleteFunc(slices.Clone(items), func(item T) bool { return drop[item] })
}

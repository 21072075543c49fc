package migrate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/migrate/nacos"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/migrate/plan"
	"github.com/rollcall-io/rollcall/internal/apiv1"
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
	if !api.Pause(ctx, c.interval) {
		return r, ctx.Err()
	}
	second, err := c.differences(ctx, servicesOf(first))
	r.Differences = append(r.Differences, without(second, without(second, first))...)
	return r, err
}

// services lists the services of both registries.
func (c comparer) services(ctx context.Context) (keys []apiv1.ServiceKey, err error) {
	if keys, err = api.ListIn[apiv1.ServiceKey](ctx, c.API, api.Path("services"), c.namespaces); err != nil {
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
	theirs, err := collect(ctx, c, "selecting", idle, func(ctx context.Context, key apiv1.ServiceKey,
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
	return collect(ctx, c, "comparing", services, c.ask)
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
	var ours nacos.List
	if err := c.API.Get(ctx, "/nacos/v1/ns/instance/list", nacos.V1Params(key), &ours); api.Status(err) != 0 {
		refused.Rollcall = fmt.Sprintf("refused (%d)", api.Status(err))
	} else if err != nil {
		return nil, err
	}
	if refused.Nacos != "" || refused.Rollcall != "" {
		refused.Nacos, refused.Rollcall = cmp.Or(refused.Nacos, "ok"), cmp.Or(refused.Rollcall, "ok")
		return []plan.Difference{refused}, nil
	}
	return plan.Compare(theirs, ours.Instances(key)), nil
}

// collect joins the results of ask for all services, in their order.
func collect[T any](ctx context.Context, c comparer, label string, services []apiv1.ServiceKey,
	ask func(context.Context, apiv1.ServiceKey) ([]T, error),
) ([]T, error) {
	results, bar := make([][]T, len(services)), c.progress(label, len(services), "service")
	if c.quiet {
		bar.to = io.Discard
	}
	defer bar.end()
	err := api.Each(ctx, services, func(ctx context.Context, i int, key apiv1.ServiceKey) (err error) {
		defer bar.step()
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

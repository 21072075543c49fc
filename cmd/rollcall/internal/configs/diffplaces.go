package configs

import (
	"context"
	"fmt"
	"maps"
	"net/http"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// place is one of two namespaces that are compared.
type place struct {
	cluster   session
	namespace string
	// prefix names the cluster in labels and messages, if there are two.
	prefix string
}

// read has only one key unless that is zero.
func (p place) read(ctx context.Context, only apiv1.ConfigKey) (sides, error) {
	all, err := p.cluster.storedSides(ctx, p.namespace)
	if err != nil {
		return nil, fmt.Errorf("%s%w", p.prefix, err)
	}
	if len(all) == 0 && p.cluster.group != "" {
		p.cluster.Note("%sGroup %s of namespace %s has no configurations that you may read.", p.prefix, p.cluster.group, p.namespace)
	} else if len(all) == 0 {
		p.cluster.Note("%sNamespace %s has no configurations that you may read.", p.prefix, p.namespace)
	}
	maps.DeleteFunc(all, func(k apiv1.ConfigKey, _ side) bool { return only.DataID != "" && k != only })
	for k, one := range all {
		one.cluster, one.label = &p.cluster, p.prefix+one.label
		all[k] = one
	}
	p.cluster.noteGrays(p.prefix, all)
	return all, nil
}

// in is the same cluster's place for another namespace, under whose id its keys are compared.
func (p place) in(namespace string) place {
	p.namespace = namespace
	p.cluster.namespace = namespace
	return p
}

// missing is false if the cluster cannot tell.
func (p place) missing(ctx context.Context) bool {
	var target apiv1.ConfigTarget
	err := p.cluster.API.Get(ctx, api.Path("configs", "namespace"), api.Query("namespace", p.namespace), &target)
	return target.New || api.Status(err) == http.StatusBadRequest // an id that can hold nothing
}

// usedNamespaces are those of the cluster in which the caller may read a configuration.
func (p place) usedNamespaces(ctx context.Context) (ids []string, err error) {
	all, err := api.List[apiv1.Namespace](ctx, p.cluster.API, api.Path("namespaces"), nil)
	for _, n := range all {
		if n.Configs > 0 {
			ids = append(ids, n.ID)
		}
	}
	return ids, err
}

// lacksGroup reports whether no namespace of the cluster has the group of -g, and is false if the cluster cannot tell.
// A group that only another namespace has is no typo: scripts go through all pairs.
func (p place) lacksGroup(ctx context.Context) bool {
	ids, err := p.usedNamespaces(ctx)
	if err != nil {
		return false
	}
	for _, id := range ids {
		stored, err := p.cluster.list(ctx, id)
		if err != nil || len(stored) > 0 {
			return false
		}
	}
	return true
}

func readBoth(ctx context.Context, from, to place, only apiv1.ConfigKey) (both [2]sides, err error) {
	for i, p := range []place{from, to} {
		both[i], err = p.read(ctx, only)
		if err != nil {
			return both, err
		}
	}
	return both, nil
}

func comparePlaces(ctx context.Context, from, to place, only apiv1.ConfigKey) ([]difference, error) {
	if err := to.cluster.NoteNamespaceNames(ctx, to.namespace); err != nil {
		return nil, fmt.Errorf("%s%w", to.prefix, err)
	}
	both, err := readBoth(ctx, from, to, only)
	switch {
	case err != nil:
		return nil, err
	case len(both[0])+len(both[1]) > 0:
	case only.DataID != "":
		return nil, cli.Exitf(cli.ExitNotFound, "%s exists in neither namespace", name(only))
	case from.missing(ctx) && to.missing(ctx):
		return nil, errNoNamespace(from, to)
	case from.cluster.group != "" && from.lacksGroup(ctx) && to.lacksGroup(ctx):
		return nil, errNoGroup(from.cluster.group)
	}
	return compare(both[0], both[1]), nil
}

func errNoNamespace(from, to place) error {
	const outcome = "so nothing was compared: rollcall namespaces lists the ids"
	if from.prefix != "" && from.namespace == to.namespace {
		return cli.Exitf(cli.ExitNotFound, "neither cluster has namespace %s, %s", from.namespace, outcome)
	}
	return cli.Exitf(cli.ExitNotFound, "neither namespace %s nor %s exists, %s", from.namespace, to.namespace, outcome)
}

func errNoGroup(group string) error {
	return cli.Exitf(cli.ExitNotFound, "neither side has a configuration in group %s that you may read, in any namespace, so nothing was compared: "+
		"check -g, which is case-sensitive; rollcall configs lists the groups", group)
}

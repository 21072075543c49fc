package configs

import (
	"cmp"
	"context"
	"fmt"
	"maps"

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
	if len(all) == 0 {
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

func comparePlaces(ctx context.Context, from, to place, only apiv1.ConfigKey) (_ []difference, err error) {
	if err := to.cluster.NoteNamespaceNames(ctx, to.namespace); err != nil {
		return nil, fmt.Errorf("%s%w", to.prefix, err)
	}
	var both [2]sides
	for i, p := range []place{from, to} {
		both[i], err = p.read(ctx, only)
		if err != nil {
			return nil, err
		}
	}
	if only.DataID != "" && len(both[0])+len(both[1]) == 0 {
		return nil, cli.Exitf(cli.ExitNotFound, "%s exists in neither namespace", name(only))
	}
	return compare(both[0], both[1]), nil
}

// diffClusters prints what differs in a namespace of a saved context.
func (s session) diffClusters(ctx context.Context, saved, namespace string, only apiv1.ConfigKey) (err error) {
	other := s
	other.Session, err = s.InContext(saved)
	if err != nil {
		return cli.Usagef("--to-context: %w", err)
	}
	defer other.API.Close()
	differences, err := comparePlaces(ctx, place{s, s.namespace, cmp.Or(s.Saved.Name, s.API.Host()) + ": "}, place{other, namespace, saved + ": "}, only)
	if err != nil {
		return err
	}
	// The last login sets the current context, so a forgotten --context easily compares a cluster with itself.
	if len(differences) == 0 && namespace == s.namespace && s.sameCluster(ctx, other) {
		return cli.Usagef("both sides are the cluster of context %s: name the other one with --context", saved)
	}
	if err := s.addDiffs(ctx, differences); err != nil {
		return err
	}
	return s.printDiffs(differences)
}

// sameCluster goes by the contexts' names if a cluster does not tell its id.
func (s session) sameCluster(ctx context.Context, other session) bool {
	here, _, _ := s.API.Status(ctx)
	there, _, _ := other.API.Status(ctx)
	return cmp.Or(here.ClusterID, s.Saved.Name) == cmp.Or(there.ClusterID, other.Saved.Name)
}

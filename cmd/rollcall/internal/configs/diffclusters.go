package configs

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// diffClusters prints what differs in a namespace of a saved context, or with -A in all.
func (s session) diffClusters(ctx context.Context, saved, namespace string, only apiv1.ConfigKey) (err error) {
	other := s
	other.Session, err = s.InContext(saved)
	if err != nil {
		return cli.Usagef("--to-context: %w", err)
	}
	defer other.API.Close()
	from := place{s, s.namespace, cmp.Or(s.Saved.Name, s.API.Host()) + ": "}
	to := place{other, namespace, saved + ": "}
	var differences []difference
	if s.given(allNamespacesFlag) {
		differences, err = compareAllNamespaces(ctx, from, to)
	} else {
		differences, err = comparePlaces(ctx, from, to, only)
	}
	if err != nil {
		return err
	}
	// The last login sets the current context, so a forgotten --context easily compares a cluster with itself.
	if len(differences) == 0 && namespace == s.namespace && s.sameCluster(ctx, other) {
		return cli.Usagef("both sides are the cluster of context %s: name the other one with --context", saved)
	}
	if only.DataID != "" || (config.Key{Group: s.group}).IsMapping() {
		err = s.addDiffs(ctx, differences)
	} else {
		differences, err = s.addDiffsWithoutDubbo(ctx, differences)
	}
	if err != nil {
		return err
	}
	return s.printDiffs(differences)
}

// addDiffsWithoutDubbo is addDiffs for what remains without the configurations that Dubbo generates. It counts those in a note.
func (s session) addDiffsWithoutDubbo(ctx context.Context, differences []difference) ([]difference, error) {
	all := len(differences)
	differences = slices.DeleteFunc(differences, func(d difference) bool { return hasDubboKey(d.ConfigKey) })
	if err := s.addDiffs(ctx, differences); err != nil {
		return nil, err
	}
	differences = slices.DeleteFunc(differences, isDubboApplication)
	if left := all - len(differences); left > 0 {
		s.Note("Left out %s in the metadata and mappings that Dubbo generates in each cluster. Dubbo's rules are compared.", output.Count(left, "difference"))
	}
	return differences, nil
}

// compareAllNamespaces compares each namespace in which either cluster has a configuration that the caller may read. The result is not nil.
func compareAllNamespaces(ctx context.Context, from, to place) ([]difference, error) {
	var ids []string
	for _, p := range []place{from, to} {
		used, err := p.usedNamespaces(ctx)
		if err != nil {
			return nil, fmt.Errorf("%s%w", p.prefix, err)
		}
		ids = append(ids, used...)
	}
	if len(ids) == 0 { // reading it fails for a caller without access to configurations
		ids = []string{registry.DefaultNamespace}
	}
	slices.Sort(ids)
	ids = slices.Compact(ids)
	differences := []difference{}
	found := 0
	for _, id := range ids {
		both, err := readBoth(ctx, from.in(id), to.in(id), apiv1.ConfigKey{})
		if err != nil {
			return nil, err
		}
		differences = append(differences, compare(both[0], both[1])...)
		found += len(both[0]) + len(both[1])
	}
	if found == 0 && from.cluster.group != "" {
		return nil, errNoGroup(from.cluster.group)
	}
	from.cluster.Note("Compared %s: %s.", output.Count(len(ids), "namespace"), cli.SomeOf(ids, len(ids), ", "))
	return differences, nil
}

// sameCluster goes by the contexts' names if a cluster does not tell its id.
func (s session) sameCluster(ctx context.Context, other session) bool {
	here, _, _ := s.API.Status(ctx)
	there, _, _ := other.API.Status(ctx)
	return cmp.Or(here.ClusterID, s.Saved.Name) == cmp.Or(there.ClusterID, other.Saved.Name)
}

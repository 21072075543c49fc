package catalog

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/registry"
)

// mirrorOf is "" for a namespace that is no mirror.
func mirrorOf(n apiv1.Namespace) string {
	if n.Mirror == nil {
		return ""
	}
	return fmt.Sprintf("%s by link %s (%s)", n.Mirror.Source, n.Mirror.Link, n.Mirror.State)
}

// mirrorsAmong makes no request for the default namespace, which cannot be a mirror.
func mirrorsAmong(ctx context.Context, s *cli.Session, namespaces ...string) (api.Mirrors, error) {
	if !slices.ContainsFunc(namespaces, func(id string) bool { return id != registry.DefaultNamespace }) {
		return nil, nil
	}
	mirrors, err := s.API.Mirrors(ctx)
	maps.DeleteFunc(mirrors, func(id string, _ *apiv1.Mirror) bool { return !slices.Contains(namespaces, id) })
	return mirrors, err
}

// noteMirrors says of each mirror among some namespaces that a drain there does not cross the link. It reports whether there is one.
func noteMirrors(ctx context.Context, s *cli.Session, namespaces ...string) (found bool, err error) {
	mirrors, err := mirrorsAmong(ctx, s, namespaces...)
	for _, id := range slices.Sorted(maps.Keys(mirrors)) {
		s.Note("Namespace %s is a mirror: a drain there stops only this site's calls, also those of a failover. "+
			"To stop all calls, drain in namespace %s of the other cluster of link %s.", id, mirrors[id].Source, mirrors[id].Link)
	}
	return len(mirrors) > 0, err
}

// mayServeElsewhere has the namespaces of those instances that, if they are mirrored, their own site has not drained.
func mayServeElsewhere(instances []apiv1.Instance) (namespaces []string) {
	for _, in := range instances {
		if !in.Ephemeral && cmp.Or(in.Registered, &in.Values).Enabled {
			namespaces = append(namespaces, in.Namespace)
		}
	}
	return namespaces
}

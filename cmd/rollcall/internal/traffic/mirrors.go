package traffic

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/inspect"
	"github.com/rollcall-io/rollcall/internal/observe/waits"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// mirrorOf is "" for a namespace that is no mirror.
func mirrorOf(n apiv1.Namespace) string {
	if n.Mirror == nil {
		return ""
	}
	return fmt.Sprintf("%s by link %s (%s)", n.Mirror.Source, n.Mirror.Link, n.Mirror.Condition())
}

// noteMirrors says of each mirror among some namespaces that a drain there does not cross the link. A missing note must not fail the drain.
func noteMirrors(ctx context.Context, s *cli.Session, namespaces ...string) {
	mirrors, _ := inspect.MirrorsAmong(ctx, s, namespaces...)
	for _, id := range slices.Sorted(maps.Keys(mirrors)) {
		s.Note("Namespace %s is a mirror: a drain there stops only this site's calls, also those of a failover. "+
			"To stop all calls, drain in namespace %s of the other cluster of link %s.", id, mirrors[id].Source, mirrors[id].Link)
	}
}

// mayServeElsewhere has the namespaces of those mirrored instances that their own site has not drained.
func mayServeElsewhere(instances []apiv1.Instance) (namespaces []string) {
	for _, in := range instances {
		if in.Link != "" && cmp.Or(in.Registered, &in.Values).Enabled {
			namespaces = append(namespaces, in.Namespace)
		}
	}
	return namespaces
}

// servedBehindLink reports whether one of those instances is in a cluster that the wait does not ignore.
func servedBehindLink(s *cli.Session, instances []apiv1.Instance) bool {
	ignore, _ := waits.ParseIgnore(ignored(s)) // it was checked before the change
	return len(mayServeElsewhere(slices.DeleteFunc(slices.Clone(instances), func(in apiv1.Instance) bool { return ignore.Link(in.Link) }))) > 0
}

// holds reports whether an instance is under this rule.
func (d standingDrain) holds(in *apiv1.Instance) bool {
	return slices.ContainsFunc(in.HeldBy, func(r apiv1.StandingDrain) bool { return r.Name == d.selector.String() })
}

// unlessServedElsewhere fails the wait of a standing drain in all namespaces that matches instances of a linked cluster. The command
// may have gone to the wrong site, and a pipeline would stop them next.
func (d standingDrain) unlessServedElsewhere(ctx context.Context, plan standingPlan) error {
	if _, wanted := d.Wait(); !wanted || d.selector.Namespace != "" {
		return nil
	}
	mirrors, err := inspect.MirrorsAmong(ctx, d.Session, namespacesOf(plan.DrainPlan)...)
	var mirrored []apiv1.Instance
	if len(mirrors) > 0 {
		mirrored, err = api.ListIn[apiv1.Instance](ctx, d.API, api.Path("instances"), slices.Sorted(maps.Keys(mirrors)))
	}
	if err != nil {
		return cli.Exitf(cli.ExitDiffers, "the drain is in force, but it is unknown whether it matches instances of a linked cluster: %v", err)
	}
	if servedBehindLink(d.Session, slices.DeleteFunc(mirrored, func(in apiv1.Instance) bool { return !d.holds(&in) })) {
		return cli.Exitf(cli.ExitDiffers, "the drain is in force in this cluster, but some of its instances are registered in a linked one, whose consumers "+
			"may still call them: drain them there too, or pass --ignore links")
	}
	return nil
}

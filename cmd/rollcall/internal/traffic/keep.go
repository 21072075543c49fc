package traffic

import (
	"context"
	"slices"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/traffic/mirror"
)

const keepFlag = "keep-for"

// keepMirror is namespaces set --keep-for.
func keepMirror(ctx context.Context, s *cli.Session, id string) error {
	for _, name := range append([]string{"name", "description", "fallback"}, fallbackFlags...) {
		if s.Cmd.Flags().Changed(name) {
			return cli.Usagef("--%s does not go with --%s", keepFlag, name)
		}
	}
	span, _ := s.Cmd.Flags().GetDuration(keepFlag)
	if !mirror.MayKeepFor(span) {
		return cli.Usagef("--%s %s", keepFlag, mirror.KeepRange)
	}
	mirrors, err := s.API.Mirrors(ctx)
	if err != nil {
		return err
	}
	m := mirrors[id]
	if m != nil && span == 0 && m.State == apiv1.MirrorStale && m.AgeMs >= m.TTLMs {
		s.Note("Mirror %s is older than its ttl, so it is emptied at once, and consumers lose its %s.", id, output.Count(int(m.Instances), "instance"))
		if err := s.Confirm("Stop keeping it?"); err != nil {
			return err
		}
	}
	kept, err := s.API.KeepMirror(ctx, id, span, s.Reason())
	if err != nil {
		return err
	}
	if span == 0 {
		return s.Done(kept, "Mirror %s is not kept beyond its ttl", id)
	}
	err = s.Done(kept, "Keeping mirror %s until %s, even if its source cannot be read", id, output.Cell(kept.KeptUntil))
	s.Note("Its instances may go away meanwhile. If the link stays down, the other site's drains stop waiting for consumers here, " +
		"so ask its operators not to stop any providers.")
	noteUnkept(s, mirrors, id)
	return err
}

// noteUnkept names the other mirrors that are about to be emptied, since a site often has several.
func noteUnkept(s *cli.Session, mirrors api.Mirrors, kept string) {
	var ids []string
	for id, m := range mirrors {
		if id != kept && m.State == apiv1.MirrorStale && m.KeptUntil.IsZero() {
			ids = append(ids, id)
		}
	}
	if len(ids) > 0 {
		slices.Sort(ids)
		s.Note("Also stale, and not kept: %s.", cli.SomeOf(ids, len(ids), ", "))
	}
}

package configs

import (
	"context"
	"net/url"
	"slices"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// noteMistakes names the clients that a filter selects, and that do not get the configuration which they ask for.
func (s session) noteMistakes(ctx context.Context, filter url.Values) {
	s.nameMistakes(s.mistakes(ctx, filter))
}

// mistakes are only a hint, so a node that cannot tell fails no command.
func (s session) mistakes(ctx context.Context, filter url.Values) (found apiv1.Mistakes) {
	_ = s.API.Get(ctx, api.Path("mistakes"), filter, &found)
	return found
}

func (s session) nameMistakes(found apiv1.Mistakes) {
	for _, m := range found.Items[:min(len(found.Items), maxNamed)] {
		when := ""
		if !m.Last.IsZero() {
			when = " Last seen " + output.Age(m.Last) + " ago."
		}
		s.Note("%s.%s To fix it, %s.", m.Sentence(), when, m.Advice)
	}
	if more := len(found.Items) - maxNamed; more > 0 {
		s.Note("At least %d more are not named.", more)
	}
}

// noteOtherGroups warns when a name without a group has made a new configuration, although another group has that dataId.
func (s session) noteOtherGroups(ctx context.Context, steps []apiv1.ConfigStep) {
	if len(steps) != 1 || steps[0].Outcome != apiv1.StepCreated || s.group != "" {
		return
	}
	k := steps[0].ConfigKey
	if s.Cmd.Flags().Arg(0) != k.DataID { // NAME has a group
		return
	}
	all, _ := api.List[apiv1.ConfigSummary](ctx, s.API, api.Path("configs"), api.Query("namespace", k.Namespace, "search", k.DataID)) // the note is only advice
	i := slices.IndexFunc(all, func(c apiv1.ConfigSummary) bool { return c.DataID == k.DataID && c.Group != k.Group })
	if i >= 0 {
		s.Note("Warning: this is a new configuration in %s, and %s is not changed. To change that one, name it with its group.", k.Group, name(all[i].ConfigKey))
	}
}

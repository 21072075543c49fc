package configs

import (
	"context"
	"net/url"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// noteMistakes names the clients that a filter selects, and that do not get the configuration which they ask for.
// They are only a hint, so a node that cannot tell fails no command.
func (s session) noteMistakes(ctx context.Context, filter url.Values) {
	var found apiv1.Mistakes
	if s.API.Get(ctx, api.Path("mistakes"), filter, &found) != nil {
		return
	}
	for _, m := range found.Items[:min(len(found.Items), maxNamed)] {
		s.Note("%s. To fix it, %s.", m.Sentence(), m.Advice)
	}
	if more := len(found.Items) - maxNamed; more > 0 {
		s.Note("At least %d more are not named.", more)
	}
}

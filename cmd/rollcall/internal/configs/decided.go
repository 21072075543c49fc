package configs

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// This file tells what became of drafts.

// decisionsShownFor is how long a list mentions a decision.
const decisionsShownFor = 7 * 24 * time.Hour

// decided lists the drafts that have ended. They only add to a message, so an error leaves the list empty.
func (s session) decided(ctx context.Context) []apiv1.ConfigDraft {
	all, _ := api.List[apiv1.ConfigDraft](ctx, s.API, api.Path("configs", "drafts"), api.Query("decided", "true"))
	return slices.DeleteFunc(all, func(d apiv1.ConfigDraft) bool { return d.Decision == nil })
}

// noteDecided tells the caller what became of their recent drafts.
func (s session) noteDecided(ctx context.Context) {
	for _, d := range s.decided(ctx) {
		if d.Own && s.checkChosen(d) == nil && time.Since(d.Decision.Time) < decisionsShownFor {
			s.Note("Your draft %s", decidedText(d))
		}
	}
}

func decidedText(d apiv1.ConfigDraft) string {
	return fmt.Sprintf("%d (%s) %s, %s ago", d.ID, changesText(d), d.Decision.Text(), output.Age(d.Decision.Time))
}

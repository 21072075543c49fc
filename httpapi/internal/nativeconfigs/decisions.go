package nativeconfigs

import (
	"cmp"
	"encoding/binary"
	"slices"

	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/httpapi/native/view"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/config/configservice"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

var outcomes = map[config.Outcome]string{
	config.Approved: apiv1.DraftApproved, config.Discarded: apiv1.DraftDiscarded, config.Replaced: apiv1.DraftReplaced,
}

func (c *call) listDecided(state configservice.View, in *draftListInput) (apiv1.Page[apiv1.ConfigDraft], error) {
	selected := slices.DeleteFunc(state.Decisions(), func(d *config.Decision) bool {
		return in.Namespace != "" && in.Namespace != d.Draft.Namespace()
	})
	slices.SortFunc(selected, func(a, b *config.Decision) int { return cmp.Compare(a.Draft.ID, b.Draft.ID) })
	return rest.Paginate(in.Paging, slices.Values(selected),
		func(key []byte, d *config.Decision) []byte { return binary.BigEndian.AppendUint64(key, d.Draft.ID) },
		func(d *config.Decision) apiv1.ConfigDraft {
			out := c.outlineDraft(&d.Draft)
			out.Decision = describeDecision(d)
			return out
		})
}

// decisionOn is nil unless this node knows what became of a draft, and the caller may see that.
func (c *call) decisionOn(id uint64) *apiv1.ConfigDraftDecision {
	state, err := c.configs.Local(c)
	if err != nil {
		return nil
	}
	for _, d := range state.Decisions() {
		if d.Draft.ID == id {
			return describeDecision(d)
		}
	}
	return nil
}

func describeDecision(d *config.Decision) *apiv1.ConfigDraftDecision {
	return &apiv1.ConfigDraftDecision{Outcome: outcomes[d.Outcome], By: *view.Origin(&d.By), Reason: d.Reason,
		Time: apiv1.Time(d.Time), Successor: d.Successor, Keys: int(d.Keys)}
}

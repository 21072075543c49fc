package audit

import (
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/config/draft"
)

// draftValue describes a draft without its texts.
type draftValue struct {
	Draft    uint64 `json:"draft"`
	Author   string `json:"author"`
	Replaces uint64 `json:"replaces,omitempty"`
}

func (w *Recorder) drafts() config.Drafts {
	if configs := w.State.Configs(); configs != nil {
		return configs.Drafts
	}
	return nil
}

// draftSubjects has one subject for each key of a draft. The reason of a discarding names the author, as that of an
// approval does.
func (w *Recorder) draftSubjects(c draft.Change, reason string) (subjects []subject, _ string) {
	d, action := &c.Draft, "config.draft"
	find := func() *config.Draft { return draft.Find(w.drafts(), &c.Draft) }
	if c.Discard != 0 {
		find = func() *config.Draft { return w.drafts().Get(c.Discard) }
		d, action = find(), "config.discard"
		if d == nil { // so the command will be refused
			return []subject{{action: action, value: noValue}}, reason
		}
		reason = draft.Discarding(d, reason)
	}
	var found *config.Draft
	for i, ops := range draft.Changes(d) {
		subjects = append(subjects, subject{action, targetOf(&ops[0]), func() any {
			if i == 0 { // one search serves all keys
				found = find()
			}
			if found == nil {
				return nil
			}
			return draftValue{found.ID, draft.AuthorOf(found), c.Replaces}
		}})
	}
	return subjects, reason
}

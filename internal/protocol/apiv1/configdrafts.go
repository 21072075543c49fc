package apiv1

import (
	"cmp"
	"fmt"
	"time"
)

// ConfigDraft is a change of configurations that waits for an approval, without its texts.
type ConfigDraft struct {
	ID        uint64              `json:"id" doc:"Never means another draft, also not after a restore."`
	Namespace string              `json:"namespace"`
	Author    Origin              `json:"author"`
	Reason    string              `json:"reason,omitempty" doc:"As the author gave it."`
	Time      time.Time           `json:"time"`
	Own       bool                `json:"own,omitempty" doc:"The caller is its author."`
	Stale     bool                `json:"stale" doc:"One of its keys has changed since, so it can only be discarded."`
	Changes   []ConfigDraftChange `json:"changes" doc:"One for each key. A decided draft has only the first."`

	Decision *ConfigDraftDecision `json:"decision,omitempty" doc:"Absent while the draft waits."`
}

// The values of ConfigDraftDecision.Outcome.
const (
	DraftApproved  = "approved"
	DraftDiscarded = "discarded"
	DraftReplaced  = "replaced"
)

// ConfigDraftDecision is what became of a draft.
type ConfigDraftDecision struct {
	Outcome   string    `json:"outcome" enum:"approved,discarded,replaced"`
	By        Origin    `json:"by"`
	Reason    string    `json:"reason,omitempty"`
	Time      time.Time `json:"time"`
	Successor uint64    `json:"successor,omitempty" doc:"The id of the draft that has replaced it."`
	Keys      int       `json:"keys" doc:"The number of configurations that the draft named."`
}

// Text continues a sentence that begins with the draft.
func (d ConfigDraftDecision) Text() string {
	if d.Outcome == DraftReplaced {
		return fmt.Sprint("was replaced by draft ", d.Successor)
	}
	text := fmt.Sprintf("was %s by %s", d.Outcome, cmp.Or(d.By.User, d.By.Address, "someone"))
	if d.Reason == "" {
		return text
	}
	return fmt.Sprintf("%s: %q", text, d.Reason)
}

// ConfigDraftChange is what a draft does to one key.
type ConfigDraftChange struct {
	ConfigKey
	Action string      `json:"action" enum:"publish,delete,promote,rollback,clone"`
	Gray   *ConfigGray `json:"gray,omitempty" doc:"The gray content that is published, deleted or promoted."`
	Stale  string      `json:"stale,omitempty" doc:"Why the change no longer applies; absent while it is ready."`
	Base   uint64      `json:"base,omitempty" doc:"The revision that its author meant to replace; absent if there was none, or after a restore has changed it."`
}

// ConfigDraftResult is the response to a new draft.
type ConfigDraftResult struct {
	Result
	Draft *ConfigDraft `json:"draft,omitempty" doc:"Absent if the changes would change nothing. If the author had an equal draft, it is that one and changed is false."`
	ConfigPlan
}

// ConfigDraftReview is all that is needed to decide on a draft. Its plan follows from the present state, and its
// changes, steps and texts have the same order. Texts are not masked.
type ConfigDraftReview struct {
	ConfigDraft
	ConfigPlan
	Texts []ConfigDraftTexts `json:"texts"`

	Approve ConfigDraftRight `json:"approve"`
	Discard ConfigDraftRight `json:"discard"`
}

// ConfigDraftTexts are both sides of one change.
type ConfigDraftTexts struct {
	Old     *ConfigVersion  `json:"old,omitempty" doc:"The present version to compare with: the one that is replaced, or the formal one if a gray content is new or gives its text to more clients."`
	OldText string          `json:"oldText,omitempty"`
	Omitted bool            `json:"oldTextOmitted,omitempty" doc:"The old texts of the draft exceed 4 MiB: read this one by its revision."`
	NewText string          `json:"newText,omitempty" doc:"Absent for a deletion."`
	Removes []ConfigVersion `json:"removes,omitempty" doc:"The gray contents that go with a deleted formal one."`

	NewAttributes       *ConfigAttributes `json:"newAttributes,omitempty" doc:"All that the new version has; absent for a deletion."`
	OldEncryptedDataKey string            `json:"oldEncryptedDataKey,omitempty" doc:"That of the version that is replaced, which is not old if a gray content gets more clients."`
	NewEncryptedDataKey string            `json:"newEncryptedDataKey,omitempty"`
}

// ConfigDraftRight says whether the caller can do something with a draft now.
type ConfigDraftRight struct {
	Allowed bool   `json:"allowed"`
	Cause   string `json:"cause,omitempty" enum:"permission,own-draft,former-author,stale" doc:"permission: the caller lacks rda or rw for a key. own-draft: another person must approve it. former-author: its author may no longer draft, so only rw approves it."`
	Message string `json:"message,omitempty"`
}

// DraftStale is the ConfigDraftRight.Cause of a stale draft.
const DraftStale = "stale"

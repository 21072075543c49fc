package apiv1

import "fmt"

// The values of ConfigStep.Outcome. An import's outcomes are among them.
const (
	StepCreated   = ImportCreated
	StepUpdated   = ImportUpdated
	StepDeleted   = "deleted"
	StepUnchanged = ImportUnchanged
	StepSkipped   = ImportSkipped
	StepRefused   = "refused"
)

// The values of ConfigWarning.Code. They also name the stops of a plan. A commit refuses the first two unless ConfigChanges.Allow lists them.
const (
	WarnLaterChange      = "later-change"
	WarnSimilarNamespace = "similar-namespace"
	WarnNoListener       = "no-listener"
	WarnLostCanary       = "lost-canary"
	WarnUntried          = "untried"
	WarnLeftoverBeta     = "leftover-beta"
	WarnAbsentAddress    = "absent-address"
	WarnRefusedClient    = "refused-client"
	WarnAbsentMember     = "absent-member"
	WarnSyntax           = "syntax"
	WarnType             = "type"
	WarnNote             = "note"
)

// The names of the questions of a plan for configurations.
const (
	QuestionInUse        = "in-use"
	QuestionUndoRollback = "undo-rollback"
	QuestionPurge        = "purge"
)

// AboutDelivery reports whether a stop is a doubt that a change reaches its clients, which says nothing against the change.
func (s Stop) AboutDelivery() bool {
	return s.Name == WarnLeftoverBeta || s.Name == WarnAbsentAddress || s.Name == WarnRefusedClient || s.Name == WarnAbsentMember
}

// ConfigWarning is something that the author of a change should know.
type ConfigWarning struct {
	Code     string `json:"code" enum:"later-change,similar-namespace,no-listener,lost-canary,untried,leftover-beta,absent-address,refused-client,syntax,type,note" doc:"later-change: a promotion or a wider beta undoes a formal change that is newer than the gray content. similar-namespace: the namespace is new and differs from an existing one only in case. no-listener: a gray rule reaches no listener. lost-canary: no listener has the gray text that would reach more clients, or some are lost; see canaries. untried: a beta would skip the narrowest step of a gray release, with a changed text or one that was called off. leftover-beta: the gray content beta keeps a formal change from listeners. absent-address: an address that joins beta does not listen. refused-client: clients want to listen, and are refused. syntax: applications may fail to load the content. type: the type contradicts the dataId's extension. note: for information, also with strict."`
	Message  string `json:"message"`
	Line     int    `json:"line,omitempty"`
	Column   int    `json:"column,omitempty"`
	Revision uint64 `json:"revision,omitempty" doc:"For later-change, the revision that would be undone. For untried, that of the narrowest step. For the note on a rollback, the earlier rollback that it undoes."`
	Stops    bool   `json:"stops,omitempty" doc:"The change is refused for it, as the request stands."`
	Fatal    bool   `json:"fatal,omitempty" doc:"For syntax: the text is new, and certain to break an application."`
	Draft    bool   `json:"draft,omitempty" doc:"For note: the caller may only draft this change."`
}

// ConfigStay is a gray content that a change leaves in place.
type ConfigStay struct {
	ConfigGray
	Revision  uint64 `json:"revision"`
	Listeners int    `json:"listeners" doc:"Those that it keeps the change from. Counted in a plan only."`
	Outdated  bool   `json:"outdated,omitempty" doc:"Of a beta, in the plan of a publish that keeps the present text: it lacks the change that brought that text."`
}

// ConfigReach counts the listeners of a configuration.
type ConfigReach struct {
	Total   int `json:"total"`
	Reached int `json:"reached" doc:"Those that are served the new content afterwards, or that lose the deleted one."`
}

// The values of ConfigLoss.Cause.
const (
	LossAbsent    = "absent"
	LossUnseen    = "unseen"
	LossRestarted = "restarted"
	LossUndated   = "undated"
	LossBehind    = "behind"
	LossInstance  = "instance"
)

// ConfigLoss is a canary that does not show that a gray text works.
type ConfigLoss struct {
	Address string `json:"address"`
	Cause   string `json:"cause" enum:"absent,unseen,restarted,undated,behind,instance" doc:"absent: it does not listen. unseen: the same, while a member does not respond. restarted: its process has started since it got the text. undated: it may have, but the text's date is in the future. behind: it has another text. instance: an instance of its application has left or become unhealthy."`
	Service string `json:"service,omitempty" doc:"That of the instance."`
}

// ConfigCanaries says how the clients of a gray content have fared with its text.
type ConfigCanaries struct {
	Holders int          `json:"holders" doc:"The listeners that have the text."`
	Lost    int          `json:"lost" doc:"The addresses that count as lost."`
	Losses  []ConfigLoss `json:"losses,omitempty" doc:"The first ten of those."`
}

// ConfigStep is what one change would do, or in a result what it did.
type ConfigStep struct {
	ConfigKey
	Action  string `json:"action"`
	Outcome string `json:"outcome" enum:"created,updated,deleted,unchanged,skipped,refused"`
	Reason  string `json:"reason,omitempty" doc:"Why it is skipped or refused."`
	Error   *Error `json:"error,omitempty" doc:"Of a refused change: the response that its commit would get."`

	Gray     *ConfigGray    `json:"gray,omitempty" doc:"The gray content that is published or deleted; absent for the formal one."`
	MD5      string         `json:"md5,omitempty" doc:"Of the new content."`
	Source   *ConfigVersion `json:"source,omitempty" doc:"The version that a rollback, a promotion or a clone publishes."`
	Replaces *ConfigVersion `json:"replaces,omitempty" doc:"The present version; absent if there is none, or if the caller may not read it."`
	Hidden   bool           `json:"hidden,omitempty" doc:"The caller may change the configuration but not read it, so the step says nothing about what is stored."`

	AsOf       *uint64           `json:"asOf,omitempty" doc:"For a step that rests on more than the content which it replaces: a gray publish, or the deletion of a configuration. Pass it with the change."`
	Attributes *ConfigAttributes `json:"attributes,omitempty" doc:"All that the new formal version has, if they differ from those of the one that it replaces."`

	Listeners *ConfigReach    `json:"listeners,omitempty" doc:"Counted in a plan only."`
	Canaries  *ConfigCanaries `json:"canaries,omitempty" doc:"In a plan only: of a promotion, or of another change that gives the text of the beta to more clients."`
	Stays     []ConfigStay    `json:"stays,omitempty" doc:"Gray contents whose clients do not get the change."`
	Warnings  []ConfigWarning `json:"warnings,omitempty"`
}

// ConfigTarget is a namespace that a plan changes.
type ConfigTarget struct {
	ID        string   `json:"id"`
	Name      string   `json:"name,omitempty" doc:"Its display name, if it has one."`
	New       bool     `json:"new,omitempty" doc:"It has no record, no configuration and no service yet."`
	SimilarTo string   `json:"similarTo,omitempty" doc:"For a new one, an existing namespace whose id differs only in case."`
	NameOf    []string `json:"nameOf,omitempty" doc:"The namespaces whose display name this id is."`
	Lent      bool     `json:"lent,omitempty" doc:"A linked cluster mirrors its services, but does not get its configurations."`
}

// ConfigPlan says what ConfigChanges would do, or in a result what they did. Its lists of stops do not depend on ConfigChanges.Allow.
type ConfigPlan struct {
	Namespaces []ConfigTarget `json:"namespaces"`
	Steps      []ConfigStep   `json:"steps" doc:"One for each change, in the same order."`
	Unanswered []string       `json:"unanswered,omitempty" doc:"Members that did not respond; their listeners are not counted."`
	Lost       []string       `json:"lost,omitempty" doc:"Those of them that have been silent for so long that their clients have gone elsewhere."`

	Consent
	WaitStops []Stop `json:"waitStops,omitempty" doc:"Further strictStops for a caller who will wait for the listeners."`
	Errors    []Stop `json:"errors,omitempty" doc:"New texts that are certain to break an application. A tool publishes them only with force, which empties this list, or in an import. A draft's review has them among its stops."`
}

// ConfigSource names the formal content that a clone copies.
type ConfigSource struct {
	Namespace string `json:"namespace,omitempty" doc:"public by default."`
	Group     string `json:"group,omitempty" doc:"The change's by default."`
	DataID    string `json:"dataId,omitempty" doc:"The change's by default."`
	Revision  uint64 `json:"revision,omitempty" doc:"The revision that it must have."`
}

// Text is the message after its position, if it has one.
func (w ConfigWarning) Text() string {
	if w.Line == 0 {
		return w.Message
	}
	return fmt.Sprintf("line %d, column %d: %s", w.Line, max(w.Column, 1), w.Message)
}

// Changes reports whether the step changes what is stored.
func (s ConfigStep) Changes() bool {
	return s.Outcome == StepCreated || s.Outcome == StepUpdated || s.Outcome == StepDeleted
}

// Deletes reports whether the step's action is one that removes a content.
func (s ConfigStep) Deletes() bool { return s.Action == ConfigDelete || s.Action == ConfigPurge }

// Imported is the step as the item of an import, which skips what is refused.
func (s ConfigStep) Imported(name string) ConfigImportItem {
	item := ConfigImportItem{Name: name, Outcome: s.Outcome, Step: &s}
	if s.Outcome == StepRefused || s.Outcome == StepSkipped {
		item.Outcome, item.Reason = ImportSkipped, s.Reason
	}
	return item
}

package configs

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// This file has the author's side of drafts: the flag --draft.

func addDraft(cmd *cobra.Command) {
	cmd.Flags().Bool("draft", false, "publish nothing yet: store the change as a draft for rollcall configs approve")
	cmd.Flags().Uint64("replaces", 0, "with --draft: withdraw your draft of this `id`, which the new one corrects")
}

// replaced is the id of --replaces, or empty.
func (s session) replaced() string {
	flag := s.Cmd.Flags().Lookup("replaces")
	if flag == nil || !flag.Changed {
		return ""
	}
	return flag.Value.String()
}

// checkDraftFlags refuses the flags that would have to take effect at once.
func (s session) checkDraftFlags() error {
	_, waits := s.Wait()
	switch {
	case s.replaced() == "0":
		return cli.Usagef("--replaces 0: must be the number of a draft, as rollcall configs drafts lists it")
	case s.replaced() != "" && !s.given("draft"):
		return cli.Usagef("--replaces needs --draft; nothing was published")
	case !s.given("draft"):
	case waits:
		return cli.Usagef("--draft and --wait do not go together: a draft reaches no listener. Pass --wait to rollcall configs approve")
	case s.given("purge"):
		return cli.Usagef("--draft and --purge do not go together: an administrator erases a history directly")
	}
	return nil
}

// asksForApproval finds the note that a plan has for a caller who may only draft the change.
func asksForApproval(w apiv1.ConfigWarning) bool { return w.Draft }

// checkApproval stops a caller who has forgotten --draft before any question. With the flag, it drops the plan's reminders.
func (s session) checkApproval(steps []apiv1.ConfigStep) error {
	for i, step := range steps {
		switch {
		case s.given("draft"):
			steps[i].Warnings = slices.DeleteFunc(step.Warnings, asksForApproval)
		case !s.given("dry-run") && slices.ContainsFunc(step.Warnings, asksForApproval):
			return s.errOnlyDrafts(step.ConfigKey)
		}
	}
	return nil
}

func (s session) errOnlyDrafts(k apiv1.ConfigKey) error {
	advice := "add --draft"
	if s.Cmd.Flags().Lookup("draft") == nil {
		advice = "put the files into a folder, and run rollcall configs apply --draft"
	}
	return cli.Exitf(cli.ExitDenied, "you may not change %s without an approval, so nothing was changed.\nTo propose the change, %s", k, advice)
}

// proposal is what --draft prints.
type proposal struct {
	// Published is always false. The steps alone read like those of a publish.
	Published bool `json:"published"`
	apiv1.ConfigDraftResult
}

// propose stores changes as one draft.
func (s session) propose(ctx context.Context, changes ...apiv1.ConfigChange) (p proposal, err error) {
	err = s.API.Do(ctx, api.Request{Method: http.MethodPost, Path: api.Path("configs", "drafts"),
		Query: api.Query("reason", s.Reason(), "replaces", s.replaced()), Body: s.request(changes)}, &p.ConfigDraftResult)
	if errors.Is(err, api.ErrOutcomeUnknown) {
		return p, fmt.Errorf("%w\nNothing was published, but the draft may be stored. Run the command again: it makes no second draft", err)
	}
	return p, withForceAdvice(err)
}

// proposed reports a proposal, and says what to do next.
func (s session) proposed(ctx context.Context, p proposal, namespace string) error {
	d := p.Draft
	if d == nil && s.replaced() != "" {
		return cli.Exitf(cli.ExitFailure, "nothing would change in namespace %s, so no draft replaces draft %s: discard it instead", namespace, s.replaced())
	}
	if d == nil {
		return s.Done(p, "No draft was made: nothing would change in namespace %s.", namespace)
	}
	state := "waits"
	if !p.Changed {
		state = "already waits"
	}
	err := s.Done(p, "Draft %d %s for approval: %s in namespace %s.", d.ID, state, changesText(*d), d.Namespace)
	s.Note("NOTHING is published yet. To review and publish it, an approver runs: rollcall configs approve %d -n %s --wait", d.ID, d.Namespace)
	s.Note("To take it back: rollcall configs discard %d -n %s", d.ID, d.Namespace)
	s.warnOfRivals(ctx, *d)
	return err
}

// warnOfRivals warns of the caller's other drafts for the configurations of a new one, since only one of them can be
// published.
func (s session) warnOfRivals(ctx context.Context, made apiv1.ConfigDraft) {
	all, _ := s.drafts(ctx) // the draft is stored, whether or not this succeeds
	keys := map[apiv1.ConfigKey]bool{}
	for _, c := range made.Changes {
		keys[c.ConfigKey] = true
	}
	for _, d := range all {
		shares := slices.ContainsFunc(d.Changes, func(c apiv1.ConfigDraftChange) bool { return keys[c.ConfigKey] })
		if d.ID != made.ID && d.Own && shares && !d.Stale {
			s.Note("Warning: your draft %d (%s) still waits too, and approving one makes the other stale. "+
				"To withdraw it: rollcall configs discard %[1]d -n %[3]s, or next time --replaces", d.ID, changesText(d), d.Namespace)
		}
	}
}

// reportDraft is the end of a single change with --draft.
func (o *single) reportDraft(ctx context.Context) error {
	o.tell()
	o.noteMistakes(ctx, query(keyOf(o.change)))
	o.noteOtherGroups(ctx, o.proposal.Steps)
	return o.proposed(ctx, o.proposal, o.change.Namespace)
}

// proposeAll is the end of a batch with --draft. It asks nothing, because the approver is asked.
func (b *batch) proposeAll(ctx context.Context) (err error) {
	var p proposal
	if due := b.due(); len(due) > 0 {
		p, err = b.propose(ctx, changesOf(due)...)
	}
	if err != nil {
		return err
	}
	return b.proposed(ctx, p, namespacesText(b.planned.Namespaces))
}

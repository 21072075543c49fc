package configs

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// This file has the commands for stored drafts.

// onDrafts is scoped for a command that takes the id of a draft. An id is unique in the cluster, so the namespace is
// empty unless the user has chosen one.
func onDrafts(cmd *cobra.Command, run func(ctx context.Context, s session, args []string) error) *cobra.Command {
	cmd.ValidArgsFunction = cli.Positional(cli.Complete(completeDrafts))
	scoped(cmd, func(ctx context.Context, s session, args []string) error {
		s.namespace = cmp.Or(cmd.Flag("namespace").Value.String(), os.Getenv(cli.EnvNamespace), s.Saved.Namespace)
		return run(ctx, s, args)
	})
	cmd.Flag("namespace").Usage = "only drafts of the namespace of this `id`; default: the context's, or any (" + cli.EnvNamespace + ")"
	cmd.Flag("group").Usage = "only drafts that change the group of this `name`"
	return cmd
}

func completeDrafts(ctx context.Context, plain *cli.Session, _ []string, _ string) (ids []string, err error) {
	all, err := session{Session: plain}.drafts(ctx)
	for _, d := range all {
		ids = append(ids, fmt.Sprint(d.ID))
	}
	return ids, err
}

func newDrafts() *cobra.Command {
	cmd := &cobra.Command{
		Use: "drafts [ID]", Short: "List the changes that wait for an approval, or show one",
		Long: "List the drafts that you may read. With ID, show what approving that one would do now, and its diff.\n" +
			"A draft is stale once one of its configurations has changed, formal or gray. -o json has its text, without masks.",
		Example: "  rollcall configs drafts -n prod\n  rollcall configs drafts 412\n  rollcall configs drafts 412 -o json | jq -j '.texts[0].newText' > orders.yaml",
	}
	all := cmd.Flags().BoolP("all-namespaces", "A", false, "list all namespaces")
	addShowSecrets(cmd)
	return onDrafts(cmd, func(ctx context.Context, s session, args []string) error {
		if *all {
			s.namespace = ""
		}
		if len(args) == 0 || args[0] == "list" {
			return s.listDrafts(ctx)
		}
		r, err := s.review(ctx, args[0])
		switch {
		case err != nil:
			return err
		case s.Format != output.Table:
			return s.Print(r, nil)
		}
		if err := s.showReview(ctx, s.W, r); err != nil {
			return err
		}
		switch {
		case r.Stale:
			s.Note("It is stale, so nobody can publish it. Discard it, and draft the change again; -o json has its text.")
		case r.Approve.Allowed:
			s.Note("It is not published yet. To publish it: rollcall configs approve %d -n %s --strict --wait", r.ID, r.Namespace)
		default:
			s.Note("It is not published: %s.", r.Approve.Message)
		}
		return nil
	})
}

func (s session) drafts(ctx context.Context) ([]apiv1.ConfigDraft, error) {
	all, err := api.List[apiv1.ConfigDraft](ctx, s.API, api.Path("configs", "drafts"), nil)
	return all, unlessOlder(err)
}

func (s session) listDrafts(ctx context.Context) error {
	all, err := s.drafts(ctx)
	if err != nil {
		return err
	}
	listed := slices.DeleteFunc(slices.Clone(all), func(d apiv1.ConfigDraft) bool { return s.checkChosen(d) != nil })
	if others := len(all) - len(listed); others > 0 {
		defer s.Note("Not listed: %s of other namespaces or groups. rollcall configs drafts -A lists all.", output.Count(others, "draft"))
	}
	where := "any namespace"
	if s.namespace != "" {
		where = "namespace " + s.namespace
	}
	if len(listed) == 0 && s.namespace != "" {
		if err := s.checkOpen(ctx, s.namespace); err != nil {
			return err
		}
	}
	return cli.Listing[apiv1.ConfigDraft]{
		Header: []any{"ID", "NAMESPACE", "AUTHOR", "AGE", "STATE", "CHANGES", "REASON"},
		Row: func(d apiv1.ConfigDraft) []any {
			return []any{d.ID, d.Namespace, draftAuthor(d), output.Age(d.Time), draftState(d), changesText(d), d.Reason}
		},
		Empty: "No drafts that you may read in " + where + ".",
	}.Print(s.Session, listed)
}

// checkChosen refuses a draft outside the namespace or the group that the user has chosen: its id is likely mistyped.
func (s session) checkChosen(d apiv1.ConfigDraft) error {
	inGroup := func(c apiv1.ConfigDraftChange) bool { return c.Group == s.group }
	switch {
	case s.namespace != "" && s.namespace != d.Namespace:
		return cli.Exitf(cli.ExitNotFound, "draft %d (%s) is in namespace %s, not in %s. Check the id, or pass -n %[3]s", d.ID, changesText(d), d.Namespace, s.namespace)
	case s.group != "" && !slices.ContainsFunc(d.Changes, inGroup):
		return cli.Exitf(cli.ExitNotFound, "draft %d (%s) changes nothing in the group %s. Check the id, or leave out -g", d.ID, changesText(d), s.group)
	}
	return nil
}

// draftID reads ID. If that is a configuration's name instead, the error has the ids of its drafts.
func (s session) draftID(ctx context.Context, typed string) (uint64, error) {
	id, err := strconv.ParseUint(strings.TrimPrefix(strings.TrimSpace(typed), "#"), 10, 64)
	if err == nil && id > 0 {
		return id, nil
	}
	all, _ := s.drafts(ctx) // they are only advice
	advice := ""
	for _, d := range all {
		if slices.ContainsFunc(d.Changes, func(c apiv1.ConfigDraftChange) bool { return typed == c.DataID || typed == c.Group+"/"+c.DataID }) {
			advice += fmt.Sprintf("\nDraft %d by %s changes it in namespace %s", d.ID, draftAuthor(d), d.Namespace)
		}
	}
	return 0, cli.Usagef("ID %q: must be the number of one draft, as rollcall configs drafts lists it%s", typed, advice)
}

// review reads the draft of a typed id.
func (s session) review(ctx context.Context, typed string) (r apiv1.ConfigDraftReview, err error) {
	id, err := s.draftID(ctx, typed)
	if err != nil {
		return r, err
	}
	err = s.API.Do(ctx, api.Request{Path: api.Path("configs", "draft"), Query: api.Query("id", fmt.Sprint(id)), Hold: countTime}, &r)
	switch {
	case err != nil:
		return r, draftError(id, err)
	case len(r.Steps) != len(r.Changes) || len(r.Texts) != len(r.Changes):
		return r, errors.New("the node's review does not have a step and a text for each change")
	}
	return r, s.checkChosen(r.ConfigDraft)
}

// draftError words the failure of a request about one draft. One that is gone may have been published, also by an
// earlier run of the same command.
func draftError(id uint64, err error) error {
	history := fmt.Sprintf("If it was published, rollcall configs changes -A lists versions whose reason begins with \"draft %d by\". "+
		"If it still waits, rollcall configs drafts -A lists it", id)
	err = unlessOlder(err)
	switch {
	case api.IsNotFound(err):
		return cli.Exitf(cli.ExitNotFound, "there is no draft %d that you may see: it may have been approved or discarded already.\n%s", id, history)
	case errors.Is(err, api.ErrOutcomeUnknown):
		return fmt.Errorf("%w\n%s", err, history)
	case api.Status(err) == http.StatusPreconditionFailed: // whose general advice is to run the command again
		return cli.Exitf(cli.ExitFailure, "%v", err)
	}
	return err
}

func newApprove() *cobra.Command {
	cmd := cli.AddReason(&cobra.Command{
		Use: "approve ID", Short: "Review a draft and publish it",
		Long: "Show the plan and the diff of a draft, ask, and publish exactly that. A stale draft is refused whatever the flags.\n" +
			"It takes the permission rda and an account other than the author's, or rw.",
		Example: "  rollcall configs approve 412 --wait\n  rollcall configs approve 412 -n prod --strict --yes --wait",
	})
	cmd.Flags().Bool("strict", false, "publish nothing and exit with 7 if the plan has a warning, such as of lost canaries, also with --yes")
	addShowSecrets(cmd)
	cli.AddYes(cmd)
	addWait(cmd)
	return onDrafts(cmd, func(ctx context.Context, s session, args []string) error {
		r, err := s.review(ctx, args[0])
		switch {
		case err != nil:
			return err
		case r.Approve.Cause == apiv1.DraftStale:
			return cli.Exitf(cli.ExitFailure, "%s\nrollcall configs drafts %d -n %s -o json still has its text", r.Approve.Message, r.ID, r.Namespace)
		case !r.Approve.Allowed:
			return cli.Exitf(cli.ExitDenied, "%s", r.Approve.Message)
		}
		w := s.W
		if s.Format != output.Table { // standard output has only the result
			w = cmd.ErrOrStderr()
		}
		if err := s.showReview(ctx, w, r); err != nil {
			return err
		}
		if err := s.checkStrict(r); err != nil {
			return err
		}
		if err := s.Confirm("Publish " + output.Escape(draftText(r.ConfigDraft)) + "?"); err != nil {
			return err
		}
		if err := s.recheckDraft(ctx, r); err != nil {
			return err
		}
		return s.approve(ctx, r)
	})
}

// recheckDraft reads the review again after the question, if it tells of canaries.
func (s session) recheckDraft(ctx context.Context, shown apiv1.ConfigDraftReview) error {
	unasked := s.given("yes") && !s.given("strict")
	if unasked || !slices.ContainsFunc(shown.Steps, func(step apiv1.ConfigStep) bool { return step.Canaries != nil }) {
		return nil
	}
	now, err := s.review(ctx, fmt.Sprint(shown.ID))
	if err != nil {
		return err
	}
	if err := checkNoNewLoss(shown.Steps, now.Steps); err != nil {
		return err
	}
	return s.checkStrict(now)
}

func (s session) checkStrict(r apiv1.ConfigDraftReview) error {
	if !s.given("strict") || !slices.ContainsFunc(r.Steps, isDoubtful) {
		return nil
	}
	return cli.Exitf(cli.ExitDiffers, "nothing was changed: --strict publishes only a draft without warnings, and whose canaries all hold the text.\n"+
		"Draft %d still waits. Remove the cause, accept it by leaving out --strict, or discard the draft: rollcall configs discard %[1]d -n %s", r.ID, r.Namespace)
}

// isDoubtful also holds for a promotion whose canaries the node had no time to judge.
func isDoubtful(step apiv1.ConfigStep) bool {
	unjudged := step.Action == apiv1.ConfigPromote && step.Canaries == nil
	return unjudged || slices.ContainsFunc(step.Warnings, func(w apiv1.ConfigWarning) bool { return w.Code != apiv1.WarnNote })
}

func (s session) approve(ctx context.Context, r apiv1.ConfigDraftReview) error {
	var result apiv1.ConfigResult
	err := s.API.Do(ctx, api.Request{Method: http.MethodPost, Path: api.Path("configs", "draft", "approve"),
		Query: api.Query("id", fmt.Sprint(r.ID), "reason", s.Reason())}, &result)
	if err != nil {
		return draftError(r.ID, err)
	}
	revision := ""
	if len(result.Revisions) == 1 && result.Revisions[0] != 0 {
		revision = fmt.Sprint(", revision ", result.Revisions[0])
	}
	if err := s.Done(result, "Published %s%s.", draftText(r.ConfigDraft), revision); err != nil {
		return err
	}
	arrivals := make([]arrival, len(r.Steps))
	for i, step := range r.Steps {
		arrivals[i].key = step.ConfigKey
		if step.Outcome != apiv1.StepDeleted {
			arrivals[i] = arrivals[i].with(step.Gray)
		}
	}
	return s.awaitAll(ctx, arrivals)
}

func newDiscard() *cobra.Command {
	cmd := cli.AddReason(&cobra.Command{
		Use: "discard ID", Short: "Remove a draft without publishing it",
		Long:    "Remove a draft and its text for good. Its author may do that, and whoever may approve it.\nFor the draft of another account it asks first.",
		Example: "  rollcall configs discard 412 --reason 'too large'",
	})
	cli.AddYes(cmd)
	return onDrafts(cmd, func(ctx context.Context, s session, args []string) error {
		id, err := s.draftID(ctx, args[0])
		if err != nil {
			return err
		}
		all, err := s.drafts(ctx)
		if err != nil {
			return err
		}
		what := fmt.Sprint("draft ", id) // an author may discard one that they may no longer read
		if i := slices.IndexFunc(all, func(d apiv1.ConfigDraft) bool { return d.ID == id }); i >= 0 {
			if err := s.checkChosen(all[i]); err != nil {
				return err
			}
			what = draftText(all[i])
			if !all[i].Own {
				err = s.Confirm("Discard " + output.Escape(what) + "?")
			}
		}
		if err != nil {
			return err
		}
		result, err := s.Write(ctx, api.Request{Method: http.MethodDelete, Path: api.Path("configs", "draft"), Query: api.Query("id", fmt.Sprint(id))})
		if err != nil {
			return draftError(id, err)
		}
		return s.Done(result, "Discarded %s.", what)
	})
}

package configs

import (
	"context"
	"fmt"
	"net/http"
	"slices"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

func newApprove() *cobra.Command {
	cmd := cli.AddReason(&cobra.Command{
		Use: "approve ID", Short: "Review a draft and publish it",
		Long: "Show the plan and the diff of a draft, ask, and publish exactly that. A stale draft is refused whatever the flags.\n" +
			"It takes the permission rda and an account other than the author's, or rw.",
		Example: "  rollcall configs approve 412 --wait\n  rollcall configs approve 412 -n prod --strict --yes --wait",
	})
	cmd.Flags().Bool("strict", false, "publish nothing and exit with 7 if the plan has a warning, such as of lost canaries, also with --yes")
	addAllow(cmd, apiv1.WarnLaterChange, apiv1.WarnSimilarNamespace, apiv1.WarnUntried, apiv1.WarnNoListener)
	addShowSecrets(cmd)
	cli.AddYes(cmd)
	addWait(cmd)
	return onDrafts(cmd, func(ctx context.Context, s session, args []string) error {
		r, err := s.review(ctx, args[0])
		if err == nil && s.awaitReturn(ctx, r.Changes[0].ConfigKey) {
			r, err = s.review(ctx, args[0])
		}
		switch {
		case err != nil:
			return err
		case r.Approve.Cause == apiv1.DraftStale:
			return cli.Exitf(cli.ExitFailure, "%s\n%s", r.Approve.Message, redraftAdvice(r))
		case r.Stale && !r.Approve.Allowed:
			return cli.Exitf(cli.ExitDenied, "draft %d is stale, so nobody can publish it.\n%s", r.ID, redraftAdvice(r))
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
		if err := s.checkDraft(ctx, r); err != nil {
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

// recheckDraft reads the review again after the question, if --strict is given or it tells of canaries.
func (s session) recheckDraft(ctx context.Context, shown apiv1.ConfigDraftReview) error {
	hasCanaries := slices.ContainsFunc(shown.Steps, func(step apiv1.ConfigStep) bool { return step.Canaries != nil })
	if !s.given("strict") && (s.given("yes") || !hasCanaries) {
		return nil
	}
	now, err := s.review(ctx, fmt.Sprint(shown.ID))
	if err != nil {
		return err
	}
	if err := checkNoNewLoss(shown.Steps, now.Steps); err != nil {
		return err
	}
	return s.checkDraft(ctx, now)
}

// checkDraft lets --strict stop at every warning.
func (s session) checkDraft(ctx context.Context, r apiv1.ConfigDraftReview) error {
	var more []string
	for _, step := range r.Steps {
		for _, w := range step.Warnings {
			if w.Code != apiv1.WarnNote && !slices.Contains(liveStops, w.Code) {
				more = append(more, w.Code)
			}
		}
	}
	err := s.checkStrict(ctx, r.Steps, func() {}, more...)
	if err != nil {
		return fmt.Errorf("%w\nDraft %d still waits. To discard it: rollcall configs discard %[2]d -n %s", err, r.ID, r.Namespace)
	}
	return nil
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
	return s.await(ctx, r.Steps...)
}

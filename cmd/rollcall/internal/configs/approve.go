package configs

import (
	"context"
	"fmt"
	"net/http"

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
		Example: "  rollcall configs approve 412 --wait\n  rollcall configs approve 412 -n prod --yes --wait",
	})
	cmd.Flags().Bool("strict", false, "publish nothing and exit with 7 if the plan has any warning")
	addStops(cmd, apiv1.WarnLostCanary, apiv1.WarnUntried, apiv1.WarnLaterChange, apiv1.WarnSimilarNamespace, apiv1.WarnSyntax, apiv1.WarnType)
	addShowSecrets(cmd)
	cli.AddYes(cmd)
	addWait(cmd)
	return onDrafts(cmd, func(ctx context.Context, s session, args []string) error {
		r, err := s.review(ctx, args[0])
		if err == nil && s.awaitReturnFor(ctx, r.ConfigPlan) {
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
		if err := s.CheckNamespace(ctx, r.Namespace); err != nil {
			return err
		}
		w := s.W
		if s.Format != output.Table { // standard output has only the result
			w = cmd.ErrOrStderr()
		}
		if err := s.showReview(ctx, w, r); err != nil {
			return err
		}
		if err := (reviewed{s, r}).agree(ctx); err != nil {
			return fmt.Errorf("%w\nDraft %d still waits. To discard it: rollcall configs discard %[2]d -n %s", err, r.ID, r.Namespace)
		}
		return s.approve(ctx, r)
	})
}

// reviewed is a draft whose review has been shown.
type reviewed struct {
	session
	shown apiv1.ConfigDraftReview
}

func (d reviewed) tell() {}

func (d reviewed) planAgain(ctx context.Context) (apiv1.ConfigPlan, error) {
	now, err := d.review(ctx, fmt.Sprint(d.shown.ID))
	return now.ConfigPlan, err
}

// agree obeys the stops of the review, and then asks.
func (d reviewed) agree(ctx context.Context) error {
	if err := d.pass(ctx, d, d.shown.ConfigPlan); err != nil {
		return err
	}
	return d.confirm(ctx, d, d.shown.ConfigPlan, "Publish "+output.Escape(draftText(d.shown.ConfigDraft))+"?")
}

func (s session) approve(ctx context.Context, r apiv1.ConfigDraftReview) error {
	var result apiv1.ConfigResult
	err := s.API.Do(ctx, api.Request{Method: http.MethodPost, Path: api.Path("configs", "draft", "approve"),
		Query: api.Query("id", fmt.Sprint(r.ID), "reason", s.Reason())}, &result)
	if err != nil {
		return s.draftError(ctx, r.ID, err)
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

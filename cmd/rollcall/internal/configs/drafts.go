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
	"github.com/rollcall-io/rollcall/internal/config/configplan"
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
	cmd := cli.List(&cobra.Command{
		Use: "drafts [ID [NAME]]", Short: "List the changes that wait for an approval, or show one",
		Long: "List the drafts that you may read. With ID, show what approving that one would do now, and its diff,\n" +
			"or who has approved or discarded it, and why.\n" +
			"A draft is stale once one of its configurations has changed, formal or gray.\n" +
			"With NAME too, print the drafted text of that configuration, without masks, so that you can edit it and draft it again with --replaces ID.",
		Example: "  rollcall configs drafts -n prod\n  rollcall configs drafts 412\n  rollcall configs drafts 412 orders.yaml > orders.yaml",
	})
	all := cmd.Flags().BoolP("all-namespaces", "A", false, "list all namespaces")
	addShowSecrets(cmd)
	return onDrafts(cmd, func(ctx context.Context, s session, args []string) error {
		if *all {
			s.namespace = ""
		}
		if len(args) == 0 || args[0] == "list" || args[0] == "ls" {
			return s.listDrafts(ctx)
		}
		if s.Format == output.Names {
			return cli.Usagef("-o name is only for lists: leave it out, or the ID")
		}
		r, err := s.review(ctx, args[0])
		switch {
		case err != nil:
			return err
		case len(args) > 1:
			return s.printDrafted(r, args[1])
		case s.Format != output.Table:
			return s.Print(r, nil)
		}
		if err := s.showReview(ctx, s.W, r); err != nil {
			return err
		}
		switch {
		case r.Stale:
			s.Note("It is stale, so nobody can publish it. %s", redraftAdvice(r))
		case r.Approve.Allowed:
			s.Note("It is not published yet. To publish it: rollcall configs approve %d -n %s --wait", r.ID, r.Namespace)
		default:
			s.Note("It is not published: %s.", r.Approve.Message)
		}
		return nil
	})
}

// printDrafted prints the text that a draft has for one configuration.
func (s session) printDrafted(r apiv1.ConfigDraftReview, typed string) error {
	s.namespace = r.Namespace
	k, err := s.key(typed)
	if err != nil {
		return err
	}
	i := slices.IndexFunc(r.Changes, func(c apiv1.ConfigDraftChange) bool { return c.ConfigKey == k })
	if i < 0 || r.Texts[i].NewAttributes == nil {
		return cli.Exitf(cli.ExitNotFound, "draft %d has no text for %s: it would %s", r.ID, name(k), changesText(r.ConfigDraft))
	}
	if s.Format != output.Table {
		return s.Print(r.Texts[i], nil)
	}
	return writeText(s.W, r.Texts[i].NewText)
}

// redraftAdvice says how the author of a stale draft goes on.
func redraftAdvice(r apiv1.ConfigDraftReview) string {
	i := slices.IndexFunc(r.Texts, func(t apiv1.ConfigDraftTexts) bool { return t.NewAttributes != nil })
	if i < 0 {
		return "Discard it, and draft the change again."
	}
	return fmt.Sprintf("Before you discard it, save its text for a new draft: rollcall configs drafts %d %s -n %s", r.ID, name(r.Changes[i].ConfigKey), r.Namespace)
}

func (s session) drafts(ctx context.Context) ([]apiv1.ConfigDraft, error) {
	return api.List[apiv1.ConfigDraft](ctx, s.API, api.Path("configs", "drafts"), nil)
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
	defer s.noteDecided(ctx)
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
		Name:   func(d apiv1.ConfigDraft) string { return fmt.Sprint(d.ID) },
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
		return r, s.draftError(ctx, id, err)
	case len(r.Steps) != len(r.Changes) || len(r.Texts) != len(r.Changes):
		return r, errors.New("the node's review does not have a step and a text for each change")
	}
	if err := s.checkChosen(r.ConfigDraft); err != nil {
		return r, err
	}
	err = s.completePlan(ctx, &r.ConfigPlan, configplan.DecideApproval)
	return r, err
}

// draftError words the failure of a request about one draft. One that is gone may have been published, also by an
// earlier run of the same command.
func (s session) draftError(ctx context.Context, id uint64, err error) error {
	history := fmt.Sprintf("If it was published, rollcall configs changes -A lists versions whose reason begins with \"draft %d by\". "+
		"If it still waits, rollcall configs drafts -A lists it", id)
	switch {
	case api.IsNotFound(err):
		for _, d := range s.decided(ctx) {
			if d.ID == id {
				return cli.Exitf(cli.ExitNotFound, "draft %s", decidedText(d))
			}
		}
		return cli.Exitf(cli.ExitNotFound, "there is no draft %d that you may see: it may have been approved or discarded already.\n%s", id, history)
	case errors.Is(err, api.ErrOutcomeUnknown):
		return fmt.Errorf("%w\n%s", err, history)
	case api.Status(err) == http.StatusPreconditionFailed: // whose general advice is to run the command again
		return cli.Exitf(cli.ExitFailure, "%v", err)
	}
	return err
}

func newDiscard() *cobra.Command {
	cmd := cli.AddReason(&cobra.Command{
		Use: "discard ID", Short: "Remove a draft without publishing it",
		Long:    "Remove a draft and its text for good. Its author may do that, and whoever may approve it.\nFor the draft of another account it asks first.",
		Example: "  rollcall configs discard 412 --reason 'too large'",
	})
	addStops(cmd)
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
			return s.draftError(ctx, id, err)
		}
		return s.Done(result, "Discarded %s.", what)
	})
}

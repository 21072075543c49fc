package manifest

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"slices"
	"time"

	"github.com/dustin/go-humanize"
	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/plans"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/text/input"
)

const maxFile = 64 << 20 // bytes

// Commands returns the top-level commands of this package.
func Commands() []*cobra.Command { return []*cobra.Command{newExport(), newDiff(), newApply()} }

func addScope(cmd *cobra.Command) *string {
	scope := cmd.Flags().StringP("namespace", "n", "",
		"only the namespace with this `id`, without accounts; default: all")
	cli.CompleteFlag(cmd, "namespace", cli.CompleteNamespaces())
	return scope
}

func newExport() *cobra.Command {
	cmd := &cobra.Command{
		Use:     "export",
		GroupID: cli.GroupInspect,
		Short:   "Print what operators have configured, as YAML for apply",
		Long: `Print namespaces, quotas, service settings, persistent instances, overrides, standing drains, fallbacks,
users and permissions. Passwords, ephemeral instances and what comes from a fallback or mirror are left out:
for a full copy, use rollcall backup.`,
		Example: "  rollcall export > registry.yaml\n  rollcall export -n prod | rollcall diff -f - --context staging",
	}
	scope := addScope(cmd)
	return cli.Remote(cmd, func(ctx context.Context, s *cli.Session, _ []string) error {
		if err := s.NoteNamespaceNames(ctx, *scope); err != nil {
			return err
		}
		l, err := readLive(ctx, s.API, *scope)
		if err == nil {
			err = l.exportQuotas(ctx, s.API, *scope)
		}
		if err == nil && *scope == "" {
			err = l.exportAccounts(ctx, s)
		}
		if err != nil {
			return err
		}
		l.exportMinimums()
		l.exportImplicit(s.Note)
		l.markUnusable(s.Note)
		if s.Format == output.Table {
			s.Format = output.YAML
		}
		return s.Print(l.manifest, nil)
	})
}

// exportAccounts leaves them out for a caller who is no administrator.
func (l *live) exportAccounts(ctx context.Context, s *cli.Session) error {
	err := l.readAccounts(ctx, s.API)
	switch api.Status(err) {
	case http.StatusUnauthorized: // an open cluster, since it has shown the rest
		s.Note("You are not logged in: the export has no accounts. To add them, run rollcall login --user admin first.")
	case http.StatusForbidden:
		s.Note("You are no administrator: the export has no accounts, and only the services and quotas that you may read.")
	default:
		return err
	}
	return nil
}

// result is what diff and apply print. Applied counts the changes made, from the first.
type result struct {
	Changes []change `json:"changes"`
	Applied int      `json:"applied"`
}

func (r result) print(s *cli.Session, summary string) error {
	return s.Print(r, func(t *output.Text) {
		renderChanges(t, r.Changes)
		if len(r.Changes) == 0 {
			t.Line("No changes: the cluster matches the file.")
		} else {
			t.Line("%s", summary)
		}
	})
}

// planned makes cmd read a file, compare it with the cluster and pass the changes to run. doubted says that they may name the wrong namespace.
func planned(cmd *cobra.Command, writes bool, run func(ctx context.Context, s *cli.Session, changes []change, doubted bool) error) *cobra.Command {
	scope := addScope(cmd)
	file := cmd.Flags().StringP("file", "f", "", "the manifest, YAML or JSON; - reads standard input")
	prune := cmd.Flags().Bool("prune", false, "also delete what the sections in the file do not list")
	return cli.Remote(cmd, func(ctx context.Context, s *cli.Session, _ []string) error {
		if *file == "" {
			return cli.Usagef("%s needs -f FILE; rollcall export writes one", cmd.Name())
		}
		want, err := load(ctx, s, *file, *scope)
		if err != nil {
			return cli.Usagef("%s: %w", *file, err)
		}
		comparing := s.Progress("comparing")
		defer comparing.End()
		if writes {
			err = s.CheckNamespace(ctx, *scope)
		} else {
			err = s.NoteNamespaceNames(ctx, *scope)
		}
		if err != nil {
			return err
		}
		l, err := readLive(ctx, s.API, *scope)
		listsAccounts := len(want.Users)+len(want.Permissions) > 0
		prunesAccounts := *prune && (want.Users != nil || want.Permissions != nil)
		if err == nil && (listsAccounts || prunesAccounts) {
			err = l.readAccounts(ctx, s.API)
		}
		if err == nil && (want.Quotas != nil || *prune && want.Namespaces != nil) {
			err = l.readQuotas(ctx, s.API, *scope)
		}
		var signIn apiv1.SignIn
		if err == nil && want.mayHavePeople() {
			signIn, err = s.API.SignIn(ctx)
		}
		if err != nil {
			return err
		}
		if err := want.respell(ctx, s, l); err != nil {
			return err
		}
		want.resolveImplicit(l)
		refusal := errors.Join(want.checkNewAddresses(l), want.checkNewNames(l), want.identifyPeople(l, signIn), want.checkPermissions(l, s.Note),
			want.checkRoomForDrains(l), want.checkRoomForFallbacks(l), want.checkMirrors(l))
		if refusal == nil {
			refusal, err = want.checkNewPeople(ctx, s.API)
		}
		if refusal != nil {
			return cli.Usagef("%s: %w", *file, refusal)
		} else if err != nil {
			return err
		}
		changes := withQuotas(plan(want, l, *prune), want.Quotas, l.Quotas, *prune)
		doubted := *scope == "" && len(want.emptyNamespaces) > 0 && slices.ContainsFunc(changes, inDefaultNamespace)
		if doubted {
			s.Note("%s: line %d: namespace is empty, which means %s. Name it, or leave the key out.", *file, want.emptyNamespaces[0], registry.DefaultNamespace)
		}
		known, named := want.namedNamespaces(l, *scope)
		if !writes || len(changes) == 0 {
			s.NoteNamesAmong(known, named)
		} else if err := s.CheckNamespacesAmong(known, named); err != nil {
			return err
		}
		for _, warning := range want.replacedMirrors(l) {
			s.Note("%s", warning)
			doubted = true
		}
		comparing.End()
		if writes && *prune {
			if err := passOtherNamespaces(s, &want, changes); err != nil {
				return err
			}
		}
		return run(ctx, s, changes, doubted)
	})
}

func inDefaultNamespace(c change) bool {
	return c.request.Query.Get("namespace") == registry.DefaultNamespace
}

func load(ctx context.Context, s *cli.Session, file, scope string) (m manifest, err error) {
	in := io.NopCloser(s.Cmd.InOrStdin())
	if file != "-" {
		if in, err = os.Open(file); err != nil {
			return m, errors.Unwrap(err) // the caller names the file
		}
	}
	defer in.Close()
	text, err := cli.Interruptible(ctx, func() ([]byte, error) { return input.ReadAll(in, maxFile) })
	if errors.Is(err, input.ErrTooLarge) {
		return m, fmt.Errorf("is larger than %s: split it by namespace", humanize.IBytes(maxFile))
	} else if err != nil {
		return m, err
	}
	if m, err = parse(text); err != nil {
		return m, err
	}
	err = m.normalize(scope)
	m.skipEndedStandingDrains(s)
	m.Overrides = slices.DeleteFunc(m.Overrides, func(o override) bool {
		expired := !o.Until.IsZero() && o.Until.Before(time.Now())
		if expired {
			m.lines.forget("overrides")
			s.Note("Skipping the override of %s: it ended at %s.", instanceName(o.InstanceKey), output.Cell(o.Until))
		}
		return expired
	})
	return m, err
}

func newDiff() *cobra.Command {
	return planned(&cobra.Command{
		Use:     "diff",
		GroupID: cli.GroupInspect,
		Short:   "Show what apply would change; exits 7 if there is anything",
		Example: "  rollcall diff -f registry.yaml --prune",
	}, false, func(_ context.Context, s *cli.Session, changes []change, _ bool) error {
		err := result{Changes: changes}.print(s, output.Count(len(changes), "difference")+".")
		if err != nil || len(changes) == 0 {
			return err
		}
		return cli.Exitf(cli.ExitDiffers, "the cluster differs from the file")
	})
}

func newApply() *cobra.Command {
	cmd := cli.AddReason(&cobra.Command{
		Use:     "apply",
		GroupID: cli.GroupChange,
		Short:   "Make the cluster match a file",
		Long: `Check the whole file, then create and update what it lists. A second run changes nothing.
It is not atomic: after a failure, run apply again. --prune lists what it
would delete and asks first; it never deletes ephemeral instances, administrators, or people
who sign in through LDAP or OpenID Connect.

It stops if any step would leave a live consumer without an instance, or a service below its
minimum, and at what depends on a pruned namespace. It asks if a step would take the last instance
of another service, or if a fallback would lose a live mirror to a namespace that does not exist.`,
		Example: "  rollcall apply -f registry.yaml --dry-run\n  rollcall apply -f prod.yaml -n prod --prune --yes",
	})
	cli.AddYes(cmd)
	plans.AddGuard(cmd)
	cli.AddNamespaceStops(cmd)
	cli.AddAllow(cmd, apiv1.StopDependents, cli.StopOtherNamespace)
	dryRun := cmd.Flags().Bool("dry-run", false, "show the changes without making them")
	return planned(cmd, true, func(ctx context.Context, s *cli.Session, changes []change, doubted bool) error {
		total := output.Count(len(changes), "change")
		judged, err := forecast(ctx, s, changes)
		if err != nil {
			return err
		}
		noteAbsent(ctx, s, changes)
		if slices.ContainsFunc(changes, withdrawsAccess) {
			plans.WarnOfLostAccess(s, "that depend on a deleted user, role or permission", "at once", "first move them to an account that the file lists")
		}
		if *dryRun {
			judged.Note(plans.MostNamed)
			refusal := checkAdministration(ctx, s, changes)
			if refusal == nil {
				refusal = passDependents(ctx, s, changes)
			}
			refusal = errors.Join(refusal, judged.Pass())
			verb := "apply"
			if refusal != nil {
				verb = "refuse"
			}
			err := result{Changes: changes}.print(s, "Would "+verb+" "+total+" (dry run).")
			return errors.Join(err, refusal)
		}
		judged.Note(cli.MaxNamed)
		if err := judged.Pass(); err != nil {
			return err
		}
		if err := checkAdministration(ctx, s, changes); err != nil {
			return err
		}
		if err := passDependents(ctx, s, changes); err != nil {
			return err
		}
		if err := confirm(s, changes, doubted || judged.Asks()); err != nil {
			return err
		}
		done, err := apply(ctx, s, changes)
		return errors.Join(err, done.print(s, fmt.Sprintf("Applied %d of %s.", done.Applied, total)))
	})
}

// checkAdministration keeps apply from failing halfway. Whoever has read the accounts may also change them.
func checkAdministration(ctx context.Context, s *cli.Session, changes []change) error {
	for _, c := range changes {
		switch {
		case c.Kind == kindQuota, c.Kind == kindFallback:
			return s.RequireAdmin(ctx, "change the "+c.Kind+" of "+c.Name)
		case c.Kind == "namespace" && c.Action == remove:
			return s.RequireAdmin(ctx, "delete the namespace "+c.Name)
		}
	}
	return nil
}

func withdrawsAccess(c change) bool {
	return c.Action == remove && slices.Contains([]string{"user", "role", "permission"}, c.Kind)
}

// confirm asks once, if something is deleted or if warned is set.
func confirm(s *cli.Session, changes []change, warned bool) error {
	deletions := 0
	for _, c := range changes {
		if c.Action == remove {
			deletions++
			s.Note("To delete: %s %s", c.Kind, c.Name)
		}
	}
	switch {
	case deletions > 0:
		return s.Confirm("Delete " + output.Count(deletions, "item") + "?")
	case warned:
		return s.Confirm("Go on?")
	}
	return nil
}

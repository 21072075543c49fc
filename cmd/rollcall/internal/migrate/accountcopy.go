package migrate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/manifest"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/migrate/accountsync"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/migrate/nacos"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/plans"
)

// accountsPart is what a copy says about accounts, besides its steps.
type accountsPart struct {
	// Accounts are the differences that remain after --accounts.
	Accounts findings `json:"accounts,omitempty"`
	// namesOnly counts the users of a source whose accounts were not asked for.
	namesOnly int
}

func (p accountsPart) renderAccounts(t *output.Text) {
	p.Accounts.render(t)
	if p.namesOnly > 0 {
		t.Line("This run copies only the names of %s. Add --accounts for passwords, roles and permissions.", output.Count(p.namesOnly, "user"))
	}
}

// incomplete is the error of a copy after which some user or role needs the operator.
func (p accountsPart) incomplete() error {
	var names []string
	for _, f := range p.Accounts.blocking() {
		if f.Remedy != string(accountsync.RemedyAdmin) {
			names = append(names, f.Name)
		}
	}
	if len(names) == 0 {
		return nil
	}
	slices.Sort(names)
	return fmt.Errorf("cannot copy these as they are in Nacos: %s. The lines above say what to do", strings.Join(slices.Compact(names), ", "))
}

// requireAdmins refuses an --admin that would give more than Nacos did.
func (a *accounts) requireAdmins(names []string) error {
	for _, name := range names {
		if !a.theirs.IsAdmin(name) {
			return cli.Usagef("--admin %q: Nacos has no administrator of this name, so nothing was changed", name)
		}
	}
	return nil
}

// accountsForCopy reads the accounts before anything is written. A copy of names needs them only for their record,
// and gets nil if they are hidden.
func (m *migration) accountsForCopy(ctx context.Context, admins []string) (*accounts, error) {
	if !m.accounts && len(m.namespaces) > 0 {
		return nil, nil
	}
	a, err := m.readAccounts(ctx)
	if accountsHidden(err) && !m.accounts {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	return a, a.requireAdmins(admins)
}

// unwanted has the IDs of the users whose absence, or missing password, --keep has accepted.
func (a *accounts) unwanted() map[string]bool {
	ids := map[string]bool{}
	if !a.record.Exists() {
		return ids
	}
	for _, f := range a.compare() {
		if a.kept(f) && f.Remedy == accountsync.RemedyImport {
			ids[accountsync.ID(f.Kind, f.Name)] = true
		}
	}
	return ids
}

func (a *accounts) recordCopied() {
	for _, name := range accountsync.Copied(a.theirs, a.ours) {
		if accountsync.SeemsFinished(a.theirs, a.ours, name) {
			a.recordUser(name, userCopied)
		} else {
			a.recordUser(name, userBegun)
		}
	}
}

// recordUser gives a user an entry, unless it has one.
func (a *accounts) recordUser(name, value string) {
	a.record.Entries[userEntry(name)] = cmp.Or(a.record.Entries[userEntry(name)], value)
}

func (m *migration) copyAccounts(ctx context.Context, a *accounts, admins []string, r *copied) error {
	choices := accountsync.Choices{Admins: admins, Skip: a.skip}
	if err := m.checkPasswords(ctx, a); err != nil {
		return err
	}
	if err := m.writeAccounts(ctx, a, choices, r); err != nil {
		return fmt.Errorf("%w\nImported %s so far: run the import again to continue", err, output.Count(len(r.Changes), "item"))
	}
	for _, name := range accountsync.Copied(a.theirs, a.ours) {
		a.record.Entries[userEntry(name)] = userComplete
	}
	r.Accounts = a.findings()
	for _, name := range admins {
		if !a.ours.IsAdmin(name) {
			r.Accounts = append(r.Accounts, blocker(accountsync.KindUser, accountsync.ID(accountsync.KindUser, name),
				"not made an administrator: in rollcall this may be somebody else", "If it is the same person, run rollcall accounts bind USER ROLE_ADMIN."))
		}
	}
	if !a.ours.Enforced {
		r.Accounts = append(r.Accounts, accountsOff)
	}
	return nil
}

// checkPasswords uses several cores for the slowest part of a plan.
func (m *migration) checkPasswords(ctx context.Context, a *accounts) error {
	checks := a.theirs.PasswordChecks(a.ours)
	bar := m.Progress("checking").Of(len(checks), "password")
	defer bar.End()
	return api.Each(ctx, checks, func(_ context.Context, _ int, check func() string) error {
		check()
		bar.Add(1)
		return nil
	})
}

// writeAccounts stops at the first refusal, so that no user gets a password before its rights are complete.
func (m *migration) writeAccounts(ctx context.Context, a *accounts, choices accountsync.Choices, r *copied) error {
	a.recordCopied() // before the plan adds users whom a failure may leave out
	steps := accountsync.Plan(a.theirs, a.ours, choices)
	if len(choices.Take) > 0 && slices.ContainsFunc(steps, accountsync.Step.Withdraws) { // without --take, no account in use is changed
		if err := m.confirmWithdrawal(r.DryRun); err != nil {
			return err
		}
	}
	bar := m.Progress("accounts").Of(len(steps), "item")
	defer bar.End()
	for _, s := range steps {
		if !r.DryRun {
			if err := m.send(ctx, s.Request, r.Source); err != nil {
				return fmt.Errorf("%s %s: %w", s.Kind, s.Name, err)
			}
			bar.Add(1)
		}
		if s.Kind == accountsync.KindUser && a.theirs.Has(s.Name) {
			a.recordUser(s.Name, userBegun)
		}
		r.Changes = append(r.Changes, manifest.NewStep(s.Kind, s.Name, s.Request))
	}
	a.recordCopied()
	return nil
}

func (m *migration) confirmWithdrawal(dryRun bool) error {
	plans.WarnOfLostAccess(m.Session, "that use these accounts in rollcall", "if the import removes a right that they need, or "+
		"replaces their password. Nacos' hash of the same password ends their logins too", "move them to another user first, or use --keep")
	if dryRun {
		return nil
	}
	return m.Confirm("Go on?")
}

// copyNames creates the missing users, without passwords and roles. a may be nil.
func (m *migration) copyNames(ctx context.Context, a *accounts, r *copied) error {
	users, err := m.source.Users(ctx)
	if nacos.IsRefusal(err) {
		m.Note("Leaving out the accounts: %s does not list them, or only to an administrator.", r.Source)
		return nil
	} else if err != nil || len(users) == 0 {
		return err
	}
	steps, refused, err := accountsync.PlanNames(ctx, m.API, users)
	if api.IsDenied(err) {
		m.Note("Leaving out the names of %s: only an administrator of rollcall may create them.", output.Count(len(users), "user"))
		return nil
	}
	if err != nil {
		return err
	}
	if r.namesOnly = len(users); a != nil {
		a.recordCopied()
		steps = slices.DeleteFunc(steps, func(s accountsync.Step) bool { return a.skip[accountsync.ID(s.Kind, s.Name)] })
	}
	for _, f := range refused {
		r.Failed = append(r.Failed, manifest.Failed(f.Kind, f.Name, errors.New(f.Detail)))
	}
	bar := m.Progress("accounts").Of(len(steps), "user")
	defer bar.End()
	for _, s := range steps {
		before := len(r.Changes)
		if err := m.write(ctx, manifest.NewStep(s.Kind, s.Name, s.Request), r); err != nil {
			return fmt.Errorf("user %s: %w\nImported %s so far: run the import again to continue", s.Name, err, output.Count(len(r.Changes), "item"))
		}
		if a != nil && len(r.Changes) > before {
			a.recordUser(s.Name, userBegun)
		}
		bar.Add(1)
	}
	return nil
}

package migrate

import (
	"context"
	"fmt"
	"strings"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/migrate/accountsync"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/migrate/configsync"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/migrate/nacos"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/migrate/plan"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// accounts are the users and roles of both sides.
type accounts struct {
	theirs *accountsync.Source
	ours   *accountsync.Target
	// record has an entry for each user who came from Nacos, and for each finding that --keep has accepted.
	record *configsync.Record
	// skip has the IDs of the users that a copy leaves alone.
	skip map[string]bool
}

// The values of a user's entry.
const (
	userBegun    = "begun"    // a copy has yet to finish it
	userComplete = "complete" // it has had all that --accounts gives it
	userCopied   = "copied"   // it came from Nacos, by a copy whose end is not known
)

func userEntry(name string) string { return plan.ShortHash(accountsync.ID(accountsync.KindUser, name)) }

func keptEntry(f accountsync.Finding) string {
	return plan.ShortHash(f.Kind + " " + f.Name + " " + f.Detail)
}

// readAccounts needs an administrator on both sides.
func (m *migration) readAccounts(ctx context.Context) (_ *accounts, err error) {
	var rows accountsync.Rows
	if rows.Users, err = m.source.Users(ctx); err == nil {
		rows.Bindings, rows.Permissions, err = m.source.Rights(ctx)
	}
	if err != nil {
		return nil, fmt.Errorf("%s does not list its accounts: %w", m.source.Product(), err)
	}
	coming, err := m.source.Namespaces(ctx)
	if err != nil && !nacos.IsRefusal(err) {
		return nil, err
	}
	return m.pairAccounts(ctx, accountsync.NewSource(rows, accountsync.ParseVersion(strings.TrimPrefix(m.source.Product(), "Nacos "))), coming...)
}

// pairAccounts works without the record if the cluster serves no configurations. coming are the namespaces that an
// import may create before it copies permissions.
func (m *migration) pairAccounts(ctx context.Context, theirs *accountsync.Source, coming ...apiv1.Namespace) (_ *accounts, err error) {
	defer m.Progress("comparing accounts").End()
	a := &accounts{theirs: theirs}
	if a.ours, err = accountsync.ReadTarget(ctx, m.API, theirs); err != nil {
		return nil, fmt.Errorf("cannot read rollcall's accounts: %w", err)
	}
	namespaces, err := api.List[apiv1.Namespace](ctx, m.API, api.Path("namespaces"), nil)
	if err != nil {
		return nil, err
	}
	theirs.LeaveOutUnusable(a.ours, namespaces, coming)
	if a.record, err = m.readRecord(ctx, "accounts"); err != nil {
		return nil, err
	}
	a.skip = a.unwanted()
	return a, nil
}

func (a *accounts) compare() []accountsync.Finding {
	return accountsync.Compare(a.theirs, a.ours, func(user string) bool { return a.record.Entries[userEntry(user)] != "" })
}

func (a *accounts) kept(f accountsync.Finding) bool { return a.record.Entries[keptEntry(f)] != "" }

// findings has blockers also while rollcall is open.
func (a *accounts) findings() (all findings) {
	for _, f := range a.compare() {
		switch id := accountsync.ID(f.Kind, f.Name); {
		case f.Remedy == "":
			all = append(all, notice(f.Kind, id, f.Detail))
		case a.kept(f):
			all = append(all, notice(f.Kind, id, f.Detail+" (settled with --keep)"))
		default:
			all = append(all, blocker(f.Kind, id, f.Detail, string(f.Remedy)))
		}
	}
	return all
}

var accountsOff = notice("setting", "--auth", "off in rollcall, so applications need no account and no permission limits them")

// accountFindings are those of a comparison. While rollcall lets everybody in, they block only with --accounts.
func (m *migration) accountFindings(a *accounts) findings {
	all := a.findings()
	if a.ours.Enforced || len(a.theirs.Users()) == 0 {
		return all
	}
	for i, f := range all {
		if !m.accounts {
			all[i] = notice(f.Kind, f.Name, f.Detail)
		}
	}
	return append(all, accountsOff)
}

// accountsHidden reports whether a side does not show its accounts, or not to this caller.
func accountsHidden(err error) bool {
	return nacos.IsRefusal(err) || api.IsDenied(err)
}

// compareAccounts goes on without accounts that are hidden, unless they were asked for. They belong to no
// namespace, so --namespace leaves them out too.
func (m *migration) compareAccounts(ctx context.Context) (findings, error) {
	if len(m.namespaces) > 0 && !m.accounts {
		return nil, nil
	}
	a, err := m.readAccounts(ctx)
	if accountsHidden(err) && !m.accounts {
		m.Note("Accounts are not compared: %v", err)
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	return m.accountFindings(a), nil
}

// addAccounts lets a verdict pass over hidden accounts only if rollcall asks for none.
func (m *migration) addAccounts(ctx context.Context, v *verdict) {
	a, err := m.readAccounts(ctx)
	if accountsHidden(err) && !m.accounts {
		if on, authErr := accountsync.Enforced(ctx, m.API); authErr == nil && !on {
			v.Blind = append(v.Blind, "Accounts, which applications do not need in rollcall: "+err.Error())
			return
		}
	}
	if !v.checked("the accounts", err) {
		return
	}
	if v.Findings = append(v.Findings, m.accountFindings(a)...); a.ours.Enforced && !a.record.Exists() {
		v.Blind = append(v.Blind, "Without the record of an import --configs, a user who was deleted in Nacos counts as only in rollcall.")
	}
}

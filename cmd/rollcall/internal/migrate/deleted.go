package migrate

import (
	"context"
	"fmt"
	"slices"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/migrate/accountsync"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// respectDeletions makes a copy leave out what was deleted in rollcall. The ledgers do that for configurations. users may be nil.
func (m *migration) respectDeletions(ctx context.Context, s *survey, users *accounts) error {
	if err := m.markDeleted(ctx, s); err != nil || users == nil {
		return err
	}
	return m.skipEarlierUsers(ctx, users)
}

// markDeleted marks the items that rollcall lacks although an earlier import has brought them.
func (m *migration) markDeleted(ctx context.Context, s *survey) (err error) {
	var imported map[string]bool
	if slices.ContainsFunc(s.items, func(it item) bool { return it.Creates() && !it.recorded }) {
		imported, err = m.importedEarlier(ctx, "namespace.", "service.", "instance.")
	}
	for i, it := range s.items {
		s.items[i].deleted = it.Creates() && it.Error == "" && (it.recorded || imported[it.Name])
	}
	return err
}

// skipEarlierUsers keeps a copy from undoing a deletion of a user or of its rights.
func (m *migration) skipEarlierUsers(ctx context.Context, a *accounts) error {
	imported, err := m.importedEarlier(ctx, "user.")
	for _, name := range a.theirs.Users() {
		entry := a.record.Entries[userEntry(name)]
		wasCopied := entry != "" || imported[name]
		deleted := wasCopied && !a.ours.Has(name)
		seemsComplete := wasCopied && entry != userBegun && accountsync.SeemsFinished(a.theirs, a.ours, name)
		if deleted || seemsComplete || entry == userComplete {
			a.skip[accountsync.ID(accountsync.KindUser, name)] = true
		}
	}
	return err
}

// importedEarlier has the names of what imports have written, as the audit log shows them under some actions.
// It stands in for the records, which a cluster without configurations does not have.
func (m *migration) importedEarlier(ctx context.Context, actions ...string) (map[string]bool, error) {
	names := map[string]bool{}
	for _, action := range actions {
		writes, err := api.List[apiv1.AuditRecord](ctx, m.API, api.Path("audit"), api.Query("action", action, "q", accountsync.ReasonPrefix))
		if api.IsDenied(err) {
			m.Note("only an administrator may read the audit log, so this copy can bring back what was deleted in rollcall: --skip-copy prevents that")
			return names, nil
		}
		if err != nil {
			return nil, fmt.Errorf("cannot read what earlier imports have copied: %w", err)
		}
		for _, w := range writes {
			names[w.Target] = names[w.Target] || w.Outcome == "ok"
		}
	}
	return names, nil
}

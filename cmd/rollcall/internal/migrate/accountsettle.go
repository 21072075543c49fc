package migrate

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/migrate/accountsync"
)

// namesAccount reports whether an argument of --take or --keep may select users or roles. A bare star does not:
// whoever takes all of Nacos' values does not expect new passwords.
func namesAccount(pattern string) bool {
	kind, _, _ := strings.Cut(pattern, "/")
	return kind == accountsync.KindUser || kind == accountsync.KindRole
}

// differing lists what can be settled, which rollcall's own users cannot.
func (a *accounts) differing() (all candidates) {
	for _, f := range a.compare() {
		if f.Remedy != "" || f.Kind == accountsync.KindUser && a.theirs.Has(f.Name) {
			deletes := f.Kind == accountsync.KindUser && !a.theirs.Has(f.Name)
			all = append(all, candidate{accountsync.ID(f.Kind, f.Name), true, f.Remedy == "" || a.kept(f) || deletes})
		}
	}
	return all
}

func (m *migration) settleAccounts(ctx context.Context, a *accounts, winners map[string]string, r *settled) error {
	before, choices := a.compare(), accountsync.Choices{Take: map[string]bool{}}
	chosen := slices.DeleteFunc(slices.Sorted(maps.Keys(winners)), func(id string) bool { return len(about(id, before)) == 0 })
	for _, id := range chosen {
		if winners[id] == forNacos {
			choices.Take[id] = true
		}
	}
	if len(choices.Take) > 0 {
		if err := m.writeAccounts(ctx, a, choices, &copied{Source: r.Source, DryRun: r.DryRun}); err != nil {
			return err
		}
	}
	after := a.compare()
	for _, id := range chosen {
		r.Decisions = append(r.Decisions, a.decide(id, winners[id], about(id, before), about(id, after)))
	}
	if r.DryRun || len(chosen) == len(choices.Take) && !a.record.Exists() {
		return nil
	}
	return a.record.Save(ctx)
}

func about(id string, all []accountsync.Finding) []accountsync.Finding {
	return slices.DeleteFunc(slices.Clone(all), func(f accountsync.Finding) bool { return accountsync.ID(f.Kind, f.Name) != id })
}

// decide records what --keep accepts, and fails a --take that leaves something to do or changes nothing.
func (a *accounts) decide(id, winner string, before, after []accountsync.Finding) decision {
	var details, left []string
	for _, f := range before {
		if details = append(details, f.Detail); !slices.Contains(after, f) {
			delete(a.record.Entries, keptEntry(f))
		}
	}
	for _, f := range after {
		switch {
		case winner == forRollcall:
			a.record.Entries[keptEntry(f)] = "kept"
		case f.Remedy != "" && f.Remedy != accountsync.RemedyAdmin && !a.kept(f):
			left = append(left, f.Detail+". "+string(f.Remedy))
		case slices.Equal(before, after):
			left = append(left, f.Detail+". An import cannot change that: use rollcall accounts.")
		}
	}
	return decision{Kind: before[0].Kind, Name: id, Detail: strings.Join(details, "; "), Winner: winner, Error: strings.Join(left, " ")}
}

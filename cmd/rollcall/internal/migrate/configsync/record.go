package configsync

import (
	"context"
	"maps"

	"github.com/rollcall-io/rollcall/internal/apiv1"
)

// recordGroup cannot be the name of a source, and so is the group of no namespace's ledger.
const recordGroup = "rollcall"

// Record is a ledger of things other than configurations. Its keys and values are words without spaces.
type Record struct {
	Entries map[string]string
	ledger  *ledger
	target  Rollcall
	ledgers int
}

// Record reads the record with a name. Also with an error it returns one, which is then empty.
func (r Rollcall) Record(ctx context.Context, name string) (*Record, error) {
	key := apiv1.ConfigKey{Namespace: LedgerNamespace, Group: recordGroup, DataID: asDataID(name)}
	record := &Record{Entries: map[string]string{}, ledger: &ledger{key: key}, target: r}
	listed, err := r.list(ctx, []string{LedgerNamespace})
	if err != nil {
		return record, err
	}
	record.ledgers = len(listed)
	l, err := r.readLedger(ctx, key, listed)
	if err == nil {
		record.ledger, record.Entries = l, maps.Clone(l.stored)
	}
	return record, err
}

// Exists reports whether an earlier run has saved the record.
func (r *Record) Exists() bool { return r.ledger.revision != 0 }

// AnyExists reports whether an earlier run has saved any record or ledger.
func (r *Record) AnyExists() bool { return r.ledgers > 0 }

// Save writes the entries that have changed. If another run has saved first, they are added to its own.
func (r *Record) Save(ctx context.Context) (err error) {
	for range maxPasses {
		var latest *Record
		if latest, err = r.target.Record(ctx, r.ledger.key.DataID); err != nil {
			return err
		}
		maps.DeleteFunc(latest.Entries, func(key, _ string) bool { return r.ledger.stored[key] != "" && r.Entries[key] == "" })
		for key, value := range r.Entries {
			if value != r.ledger.stored[key] {
				latest.Entries[key] = value
			}
		}
		if latest.Exists() && maps.Equal(latest.Entries, latest.ledger.stored) {
			return nil
		}
		if _, err = r.target.write(ctx, []apiv1.ConfigChange{latest.ledger.change(latest.Entries)}, "import"); !lostRace(err) {
			break
		}
	}
	return err
}

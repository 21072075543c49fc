package configsync

import (
	"context"
	"maps"
	"path"
	"slices"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// recordGroup cannot be the name of a source, and so is the group of no namespace's ledger.
const recordGroup = "rollcall"

// Record is a ledger of things other than configurations. Its keys and values are words without spaces.
type Record struct {
	Entries map[string]string
	ledger  *ledger
	target  Rollcall
	// stored are the keys of all records and ledgers.
	stored []apiv1.ConfigKey
}

// EmptyRecord stands for a record that cannot be read.
func (r Rollcall) EmptyRecord(name string) *Record {
	key := apiv1.ConfigKey{Namespace: LedgerNamespace, Group: recordGroup, DataID: asDataID(name)}
	return &Record{Entries: map[string]string{}, ledger: &ledger{key: key}, target: r}
}

// Record reads the record with a name. Also with an error it returns one, which is then empty.
func (r Rollcall) Record(ctx context.Context, name string) (*Record, error) {
	record := r.EmptyRecord(name)
	listed, err := r.list(ctx, []string{LedgerNamespace})
	if err != nil {
		return record, err
	}
	record.stored = slices.Collect(maps.Keys(listed))
	l, err := r.readLedger(ctx, record.ledger.key, listed)
	if err == nil {
		record.ledger, record.Entries = l, maps.Clone(l.stored)
	}
	return record, err
}

// Exists reports whether an earlier run has saved the record.
func (r *Record) Exists() bool { return r.ledger.revision != 0 }

// AnyExists reports whether an earlier run has saved any record or ledger.
func (r *Record) AnyExists() bool { return len(r.stored) > 0 }

// AnySourceHas reports whether the record exists, or one of another source with the same extension.
func (r *Record) AnySourceHas() bool {
	return r.Exists() || slices.ContainsFunc(r.stored, func(k apiv1.ConfigKey) bool {
		return k.Group == recordGroup && path.Ext(k.DataID) == path.Ext(r.ledger.key.DataID)
	})
}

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

package migrate

import (
	"context"
	"errors"
	"fmt"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/migrate/configsync"
)

// readRecord reads what earlier imports have noted about a subject. Without --configs an empty record will do: the
// cluster may store no configurations, or the account may not read them.
func (m *migration) readRecord(ctx context.Context, subject string) (*configsync.Record, error) {
	target, name := configsync.Rollcall{API: m.API, Limiter: m.limiter}, m.name+"."+subject
	if m.noRecords {
		return target.EmptyRecord(name), nil
	}
	record, err := target.Record(ctx, name)
	if err != nil && (m.configs || ctx.Err() != nil) {
		return nil, err
	} else if err != nil && (api.Status(err) == 0 || errors.Is(err, api.ErrUnavailable)) {
		m.noRecords = true
		m.Note("Going on without rollcall's configurations, and so without the record of earlier imports: %v", err)
	}
	return record, nil
}

// saveRecords ends a copy, also one that has failed or was interrupted.
// A record is a configuration. As a cluster's first, it would keep listeners from setting
// the hold that protects their snapshots, so the first one is saved only after configurations have been copied.
func (m *migration) saveRecords(ctx context.Context, r *copied, records ...*configsync.Record) error {
	for _, record := range records {
		if r.DryRun || r.Configs == nil && !record.AnyExists() {
			continue
		}
		if err := record.Save(context.WithoutCancel(ctx)); err != nil && m.configs {
			return fmt.Errorf("cannot record the import, so run it again: %w", err)
		} else if err != nil {
			m.Note("Cannot record the import for compare --switch-off: %v", err)
		}
	}
	return nil
}

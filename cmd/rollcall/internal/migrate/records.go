package migrate

import (
	"context"
	"fmt"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/migrate/configsync"
)

// readRecord reads what earlier imports have noted about a subject. Without --configs an empty record will do: the
// cluster may store no configurations, or the account may not read them.
func (m *migration) readRecord(ctx context.Context, subject string) (*configsync.Record, error) {
	record, err := configsync.Rollcall{API: m.API, Limiter: m.limiter}.Record(ctx, m.name+"."+subject)
	if err != nil && (m.configs || ctx.Err() != nil) {
		return nil, err
	} else if err != nil && api.Status(err) == 0 {
		m.Note("Cannot read the record of earlier imports: %v", err)
	}
	return record, nil
}

// saveRecord ends a copy. A record is a configuration. As a cluster's first, it would keep listeners from setting
// the hold that protects their snapshots, so only --configs starts the first one.
func (m *migration) saveRecord(ctx context.Context, record *configsync.Record, f importFlags) error {
	if f.dryRun || !m.configs && !record.AnyExists() {
		return nil
	}
	if err := record.Save(ctx); err != nil && m.configs {
		return fmt.Errorf("cannot record the import, so run it again: %w", err)
	} else if err != nil {
		m.Note("Cannot record the import for compare --switch-off: %v", err)
	}
	return nil
}

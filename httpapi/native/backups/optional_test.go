package backups

import "github.com/rollcall-io/rollcall/backup"

// These are found by type assertion, which falls back silently when a signature changes.
var _ keeper = (*backup.Service)(nil)

package connlimit

import "syscall"

// These are found by type assertion, which falls back silently when a signature changes.
var _ syscall.Conn = (*counted)(nil)

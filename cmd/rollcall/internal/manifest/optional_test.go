package manifest

import "github.com/rollcall-io/rollcall/internal/text/input/yamldoc"

// These are found by type assertion, which falls back silently when a signature changes.
var (
	_ yamldoc.Requirer = (*instance)(nil)
	_ yamldoc.Requirer = (*override)(nil)
)

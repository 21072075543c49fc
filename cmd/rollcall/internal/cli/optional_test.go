package cli

// These are found by type assertion, which falls back silently when a signature changes.
var (
	_ typedValue                  = (*formValue)(nil)
	_ interface{ ExitCode() int } = exitError{}
)

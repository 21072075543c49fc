package probe

// These are found by type assertion, which falls back silently when a signature changes.
var (
	_ explainer = TCP{}
	_ explainer = (*HTTP)(nil)
	_ explainer = MySQL{}
)

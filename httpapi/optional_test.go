package httpapi

import "github.com/rollcall-io/rollcall/httpapi/form"

// These are found by type assertion, which falls back silently when a signature changes.
var _ form.ConfigCounter = countingReader{}

// Package webhook describes the receivers of events.
package webhook

// Settings are the webhooks of a node.
type Settings struct{}

// Validate opens no file.
func (Settings) Validate() error { return nil }

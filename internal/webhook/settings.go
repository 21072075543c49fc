// Package webhook describes the receivers of events and sends a message to one. A receiver's URL is a secret:
// no error of this package holds a part of it, nor of a response, which may quote it.
package webhook

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/text/input/yamldoc"
	"github.com/rollcall-io/rollcall/internal/webhook/outbox"
)

// Settings are the webhooks of a node. The zero value has none.
type Settings struct{ Hooks []Hook }

// Hook is one webhook.
type Hook struct {
	Name string
	// Format is one of Formats; empty is Standard.
	Format string
	// URLFile holds the receiver's URL, SecretFile the key for signatures.
	URLFile, SecretFile string
	// Events are kinds such as service.down or families such as service. None stands for all, as for Namespaces.
	Events, Namespaces []string
}

// Validate opens no file.
func (s Settings) Validate() error {
	var bad []error
	if len(s.Hooks) > outbox.MaxHooks {
		bad = append(bad, fmt.Errorf("webhooks: at most %d are allowed", outbox.MaxHooks))
	}
	for i, h := range s.Hooks {
		if err := h.Validate(s.Hooks[:i]); err != nil {
			bad = append(bad, fmt.Errorf("webhook %d: %w", i+1, err))
		}
	}
	return errors.Join(bad...)
}

// CheckFiles reads the files of valid settings.
func (s Settings) CheckFiles() error {
	var bad []error
	for _, h := range s.Hooks {
		if _, err := h.Load(); err != nil {
			bad = append(bad, fmt.Errorf("webhook %s: %w", h.Name, err))
		}
	}
	return errors.Join(bad...)
}

// FieldError is what is wrong with one key of a webhook's settings.
type FieldError = yamldoc.FieldError

// Validate checks a webhook that follows the earlier ones. The error is a *FieldError.
func (h Hook) Validate(earlier []Hook) error {
	f, known := formats[h.FormatName()]
	switch {
	case !outbox.ValidName(h.Name):
		return &FieldError{Key: "name", Problem: fmt.Sprintf("must be 1 to %d letters, digits and . _ -", outbox.MaxName)}
	case slices.ContainsFunc(earlier, func(e Hook) bool { return e.Name == h.Name }):
		return &FieldError{Key: "name", Problem: "another webhook is called " + h.Name}
	case !known:
		return &FieldError{Key: "format", Problem: yamldoc.Quote(h.Format) + " is unknown: use one of " + strings.Join(Formats(), ", ")}
	case h.URLFile == "" || strings.Contains(h.URLFile, "://"):
		return &FieldError{Key: "url-file", Problem: "must name a file that holds the URL"}
	case h.SecretFile == "" && f.secret == needsSecret:
		return &FieldError{Key: "secret-file", Problem: "the format standard needs a file with a key: " + keyAdvice}
	case h.SecretFile != "" && f.secret == noSecret:
		return &FieldError{Key: "secret-file", Problem: "the format " + h.Format + " has no signature: its URL is the secret"}
	case len(h.Namespaces) > outbox.MaxNamespaces:
		return &FieldError{Key: "namespaces", Problem: fmt.Sprintf("at most %d are allowed", outbox.MaxNamespaces)}
	}
	for _, name := range h.Events {
		if outbox.KindsNamed(name) == 0 {
			return &FieldError{Key: "events", Problem: yamldoc.Quote(name) + " is unknown: use " + strings.Join(outbox.NamedKinds.Names(), ", ") + ", or the word before the dot"}
		}
	}
	for _, id := range h.Namespaces {
		if id == "" || len(id) > registry.MaxNamespace || !registry.Plain(id) || strings.ContainsAny(id, "*，; ") {
			return &FieldError{Key: "namespaces", Problem: yamldoc.Quote(id) + " is no id of a namespace: list exact ids, or leave the key out for all"}
		}
	}
	return nil
}

// FormatName is Format with its default.
func (h Hook) FormatName() string {
	if h.Format == "" {
		return Standard
	}
	return h.Format
}

// Chat reports whether people read the webhook's messages.
func (h Hook) Chat() bool { return h.FormatName() != Standard }

// Filter is that of a valid webhook.
func (h Hook) Filter() outbox.Filter {
	f := outbox.Filter{Namespaces: slices.Compact(slices.Sorted(slices.Values(h.Namespaces)))}
	for _, name := range h.Events {
		f.Kinds |= outbox.KindsNamed(name)
	}
	if f.Kinds == 0 {
		f.Kinds = outbox.AllKinds
	}
	return f
}

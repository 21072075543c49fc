package outbox

import (
	"fmt"
	"strings"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// Limits of webhooks.
const (
	MaxHooks      = 32
	MaxName       = 64
	MaxNamespaces = 256
)

// Subscribe is the command that adds a webhook or changes its filter. A new one gets the events from now
// on. A filter without kinds removes the webhook with its backlog.
type Subscribe struct {
	Name string
	Filter
}

// CommandKind is command.KindWebhookSubscribe.
func (Subscribe) CommandKind() command.Kind { return command.KindWebhookSubscribe }

// Extended is false: no field has been added.
func (Subscribe) Extended() bool { return false }

// Level is the feature level that knows all kinds of the filter.
func (s Subscribe) Level() uint32 {
	if s.Kinds.Has(ConfigDiscarded) {
		return command.LevelDiscards
	}
	if s.Kinds.Has(ConfigDrafted) {
		return command.LevelDrafts
	}
	return command.LevelWebhooks
}

// AtLevel leaves nothing out.
func (s Subscribe) AtLevel(uint32) command.Command { return s }

// Validate returns an ErrInvalid for what Apply refuses in any state.
func (s Subscribe) Validate() error {
	switch {
	case !ValidName(s.Name):
		return registry.Invalid("webhook", s.Name, "is no valid name")
	case s.Kinds&^NamedKinds != 0:
		return registry.Invalid("webhook", s.Name, "has an unknown kind of event")
	case len(s.Namespaces) > MaxNamespaces:
		return registry.Invalid("webhook", s.Name, fmt.Sprintf("has more than %d namespaces", MaxNamespaces))
	case !ascending(s.Namespaces):
		return registry.Invalid("webhook", s.Name, "has namespaces that are empty or out of order")
	}
	return nil
}

// ValidName reports whether a name has 1 to MaxName letters, digits, dots, hyphens and underscores.
func ValidName(name string) bool {
	const allowed = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789.-_"
	return name != "" && len(name) <= MaxName && strings.Trim(name, allowed) == ""
}

func ascending(texts []string) bool {
	last := ""
	for _, text := range texts {
		if text <= last {
			return false
		}
		last = text
	}
	return true
}

// Progress is how far a webhook has come. No number but Pace ever falls.
type Progress struct {
	// Position is the Seq of the last event that the receiver has accepted.
	Position uint64
	// Delivered counts the accepted events, Announced the skipped ones that the receiver was told of.
	Delivered, Announced uint64
	// Pace is the state of a chat's rate limit, for the next leader. Apply only stores it.
	Pace int64
}

// Advance is the command that stores a webhook's progress. It may be proposed again.
type Advance struct {
	Name string
	Progress
}

// CommandKind is command.KindWebhookAdvance.
func (Advance) CommandKind() command.Kind { return command.KindWebhookAdvance }

// Presence is what the leader sees of a member. The numbers are stored in the log.
type Presence uint8

// The presences.
const (
	Responding Presence = iota
	Silent
	// Removed is no member any more, which makes no event.
	Removed
)

// Sighting is the command that reports a member's presence. Only a change makes an event, so it may be
// proposed again, also by another leader.
type Sighting struct {
	Member   string
	Presence Presence
}

// CommandKind is command.KindWebhookSighting.
func (Sighting) CommandKind() command.Kind { return command.KindWebhookSighting }

package registry

import (
	"cmp"
	"fmt"
	"strconv"
)

// Limits of overrides; texts are counted in bytes.
const (
	// MaxOverrides bounds the overrides of the whole registry.
	MaxOverrides        = 20_000
	MaxOverrideMetadata = 2 << 10
	MaxOverrideReason   = 256
)

// Override is an operator's weight, enabled flag or metadata for an instance key. It is a record
// of its own: it outlives re-registrations and evictions, and may precede its instance. It is
// immutable once published.
type Override struct {
	Key InstanceKey
	// Weight and Enabled replace the client's values unless nil; Metadata is merged over the client's.
	Weight   *float64
	Enabled  *bool
	Metadata Metadata
	Reason   string
	Author   string
	// Until is when the leader removes the override, in milliseconds since 1970; 0 means never.
	Until int64
	// Since and Revision are the time and index of the entry that set it. Apply fills them in.
	Since    int64
	Revision uint64
	// Drain is nil unless Enabled is false, and for a drain from below feature level 14.
	Drain *Drain
	// EnabledAt and ValuesAt are the indexes of the last requests for Enabled, and for Weight or Metadata. Apply fills
	// them in from feature level 21 on.
	EnabledAt, ValuesAt uint64
}

// overlay is what an edited or overridden instance was made of.
type overlay struct {
	edit       *InstanceEdit
	override   *Override
	registered *Instance
	withheld   bool
}

// Override is the override that is applied to the instance, nil without one.
func (i *Instance) Override() *Override {
	if i.overlay == nil {
		return nil
	}
	return i.overlay.override
}

// Registered is the instance with its client's own values: i itself unless it is edited, overridden or withheld.
// Of nil it is nil.
func (i *Instance) Registered() *Instance {
	if i == nil || i.overlay == nil {
		return i
	}
	return i.overlay.registered
}

// With is the instance as clients see it under o, which replaces any override that it had.
// With(nil) is Registered.
func (i *Instance) With(o *Override) *Instance { return i.Under(nil, o) }

// Under is the registered instance as clients see it under an edit and then an override. Either
// may be nil.
func (i *Instance) Under(e *InstanceEdit, o *Override) *Instance {
	registered := i.Registered()
	if e == nil && o == nil {
		return registered
	}
	shown := *registered
	shown.overlay = &overlay{edit: e, override: o, registered: registered}
	if e != nil {
		e.applyTo(&shown)
	}
	if o != nil {
		o.applyTo(&shown)
	}
	return &shown
}

// Withheld is the instance as clients see it under a standing drain: disabled, whatever its edit and override say.
// Under and Registered take that off again.
func (i *Instance) Withheld() *Instance {
	if i.IsWithheld() {
		return i
	}
	// One allocation, since a rule makes this copy of a whole zone while other writes wait.
	both := &struct {
		shown   Instance
		overlay overlay
	}{*i, overlay{edit: i.Edit(), override: i.Override(), registered: i.Registered(), withheld: true}}
	both.shown.Enabled, both.shown.overlay = false, &both.overlay
	return &both.shown
}

// IsWithheld reports whether a standing drain holds the instance.
func (i *Instance) IsWithheld() bool { return i.overlay != nil && i.overlay.withheld }

func (o *Override) applyTo(in *Instance) {
	in.Metadata = in.Metadata.Merge(o.Metadata)
	if o.Weight != nil {
		in.Weight = ClampWeight(*o.Weight)
	}
	if o.Enabled != nil {
		in.Enabled = *o.Enabled
	}
}

// Equal tells whether two overrides say the same; what Apply fills in does not count.
func (o *Override) Equal(p *Override) bool {
	return o.Key == p.Key && sameOptional(o.Weight, p.Weight) && sameOptional(o.Enabled, p.Enabled) &&
		o.Metadata.Equal(p.Metadata) && o.Reason == p.Reason && o.Author == p.Author && o.Until == p.Until &&
		sameOptional(o.Drain, p.Drain)
}

func sameOptional[T comparable](a, b *T) bool { return a == b || a != nil && b != nil && *a == *b }

// maxUntil is the last millisecond of the year 9999, the last that RFC 3339 can spell.
const maxUntil = 253_402_300_799_999

// ValidateOverride checks an override. The error is an ErrInvalid that names field and value.
func ValidateOverride(o Override) error {
	if o.Weight == nil && o.Enabled == nil && len(o.Metadata) == 0 {
		return Invalid("override", "", "must set weight, enabled or metadata")
	}
	if o.Weight != nil {
		if err := ValidateWeight(*o.Weight); err != nil {
			return err
		}
	}
	return cmp.Or(
		validateUntil(o.Until), ValidateServiceKey(o.Key.Service), ValidateCluster(o.Key.Cluster), validateLoggedIP(o.Key.IP),
		validateOverrideMetadata(o.Metadata),
		validateText("reason", o.Reason, MaxOverrideReason), validateText("author", o.Author, MaxOriginText), o.validateDrain(),
	)
}

func validateUntil(until int64) error {
	if until < 0 || until > maxUntil {
		return Invalid("until", strconv.FormatInt(until, 10), "must lie between 1970 and 9999")
	}
	return nil
}

func validateOverrideMetadata(m Metadata) error {
	if n := m.Size(); n > MaxOverrideMetadata {
		return Invalid("metadata", fmt.Sprintf("%d bytes", n),
			fmt.Sprintf("keys and values of an override must not exceed %d bytes", MaxOverrideMetadata))
	}
	return cmp.Or(ValidateOverlayKeys(m), ValidateMetadata(m))
}

// ValidateOverlayKeys refuses the metadata keys that act only in a registration. The error is an ErrInvalid.
func ValidateOverlayKeys(m Metadata) error {
	for _, key := range []string{KeyBeatInterval, KeyBeatTimeout, KeyDeleteTimeout, KeyIDGenerator} {
		if _, found := m.Get(key); found {
			return Invalid("metadata", key, "cannot be overridden: change it in the client's registration")
		}
	}
	return nil
}

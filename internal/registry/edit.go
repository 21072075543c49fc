package registry

import "fmt"

// EditRetention is how long an edit outlives the last claim on its instance, in milliseconds.
const EditRetention = 60_000

// InstanceEdit holds what requests on Nacos' routes changed on an instance.
// It is stored apart from the claims, because clients repeat their registration after every
// reconnect. It is immutable once published. docs/instances.md calls it an update through the Nacos API.
type InstanceEdit struct {
	Key InstanceKey
	// Weight, Enabled, Healthy and App replace the client's values unless nil. Healthy counts
	// only while a session owns the instance: otherwise heartbeats decide.
	Weight  *float64
	Enabled *bool
	Healthy *bool
	App     *string
	// Metadata is merged over the client's. The keys of Removed are left out; it has no values.
	Metadata Metadata
	Removed  Metadata
	// Since and Origin are the time and the sender of the last change.
	Since  int64
	Origin *Origin
	// Until is the entry time at which the edit ends, 0 while the instance exists.
	Until int64
	// SetAt tells how old each field is.
	SetAt EditIndexes
}

// EditIndexes has the index of the last request for each field of an edit. It is 0 for a field that the edit does not
// change, or that was set below feature level 21. Metadata also stands for the removed keys.
type EditIndexes struct{ Weight, Enabled, Healthy, App, Metadata uint64 }

// Equal reports whether two edits change the same fields to the same values.
func (e *InstanceEdit) Equal(o *InstanceEdit) bool {
	return sameOptional(e.Weight, o.Weight) && sameOptional(e.Enabled, o.Enabled) && sameOptional(e.Healthy, o.Healthy) &&
		sameOptional(e.App, o.App) && e.Metadata.Equal(o.Metadata) && e.Removed.Equal(o.Removed)
}

// Empty reports whether the edit changes nothing.
func (e *InstanceEdit) Empty() bool { return e.Equal(&InstanceEdit{}) }

// Fields names the fields that the edit changes. Of nil it is nil.
func (e *InstanceEdit) Fields() (names []string) {
	if e == nil {
		return nil
	}
	add := func(name string, changed bool) {
		if changed {
			names = append(names, name)
		}
	}
	add("weight", e.Weight != nil)
	add("enabled", e.Enabled != nil)
	add("healthy", e.Healthy != nil)
	add("app", e.App != nil)
	add("metadata", len(e.Metadata)+len(e.Removed) > 0)
	return names
}

// Validate checks the edit's values. The error is an ErrInvalid that names field and value.
func (e *InstanceEdit) Validate() error {
	if e.Weight != nil {
		if err := ValidateWeight(*e.Weight); err != nil {
			return err
		}
	}
	if e.App != nil {
		if err := ValidateApp(*e.App); err != nil {
			return err
		}
	}
	if n := e.Metadata.Size() + e.Removed.Size(); n > MaxMetadata {
		return Invalid("metadata", fmt.Sprintf("%d bytes", n),
			fmt.Sprintf("the edited keys and values of an instance must not exceed %d bytes", MaxMetadata))
	}
	return ValidateMetadata(e.Metadata)
}

func (e *InstanceEdit) applyTo(in *Instance) {
	if len(e.Removed) > 0 {
		in.Metadata = in.Metadata.Without(e.Removed)
	}
	in.Metadata = in.Metadata.Merge(e.Metadata)
	if e.Weight != nil {
		in.Weight = *e.Weight
	}
	if e.Enabled != nil {
		in.Enabled = *e.Enabled
	}
	if e.Healthy != nil && in.Session != "" {
		in.Healthy = *e.Healthy
	}
	if e.App != nil {
		in.App = *e.App
	}
}

// Edit is the edit that is applied to the instance, nil without one.
func (i *Instance) Edit() *InstanceEdit {
	if i == nil || i.overlay == nil {
		return nil
	}
	return i.overlay.edit
}

// Edited is the instance with its edit but without its override. Of nil it is nil.
func (i *Instance) Edited() *Instance { return i.Under(i.Edit(), nil) }

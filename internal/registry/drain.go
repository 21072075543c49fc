package registry

import "cmp"

// Drain keeps a drain apart from the other values of its Override. The override's own reason, author and
// time limit are those of the drain, and the ones here belong to its weight and metadata.
type Drain struct {
	// Host says that the instance was drained together with all others at its address.
	Host   bool
	Reason string
	Author string
	Until  int64
}

// Drained reports whether the override, which may be nil, disables its instance.
func (o *Override) Drained() bool { return o != nil && o.Enabled != nil && !*o.Enabled }

// DrainedSeparately reports whether the override, which may be nil, has a drain that is known not to be a host's.
func (o *Override) DrainedSeparately() bool { return o != nil && o.Drain != nil && !o.Drain.Host }

// WithDrain is a drain, of which the key, the terms and Drain.Host count, together with the other values of o, which may be nil.
func (o *Override) WithDrain(drain Override) *Override {
	drain.Enabled = new(false)
	if o == nil {
		return &drain
	}
	if o.Drained() {
		drain.Reason = cmp.Or(drain.Reason, o.Reason)
	}
	if others, left := o.Undrained(); left {
		drain.Weight, drain.Metadata = others.Weight, others.Metadata
		drain.Drain = &Drain{Host: drain.Drain.Host, Reason: others.Reason, Author: others.Author, Until: others.Until}
	}
	return &drain
}

// WithoutDrain is what the end of its drain leaves of o: nil for nothing, and o itself if it has no drain.
func (o *Override) WithoutDrain() *Override {
	if !o.Drained() {
		return o
	}
	if others, left := o.Undrained(); left {
		return &others
	}
	return nil
}

// Undrained is the override without its Enabled, and whether any value is left.
func (o Override) Undrained() (rest Override, left bool) {
	if d := o.Drain; d != nil {
		o.Reason, o.Author, o.Until = d.Reason, d.Author, d.Until
	}
	o.Enabled, o.Drain = nil, nil
	return o, o.Weight != nil || len(o.Metadata) > 0
}

// NextEnd is when the override or a part of it ends, in milliseconds since 1970; 0 means never.
func (o *Override) NextEnd() int64 {
	if o.Drain == nil || o.Drain.Until == 0 {
		return o.Until
	}
	return min(cmp.Or(o.Until, o.Drain.Until), o.Drain.Until)
}

// After is the override without what ends at or before now, and whether any value is left.
func (o Override) After(now int64) (rest Override, left bool) {
	ended := func(until int64) bool { return until != 0 && until <= now }
	switch {
	case o.Drain == nil:
		return o, !ended(o.Until)
	case ended(o.Until):
		rest, left = o.Undrained()
		return rest, left && !ended(rest.Until)
	case ended(o.Drain.Until):
		o.Weight, o.Metadata, o.Drain = nil, nil, &Drain{Host: o.Drain.Host}
	}
	return o, true
}

func (o *Override) validateDrain() error {
	d := o.Drain
	switch {
	case d == nil:
		return nil
	case !o.Drained():
		return Invalid("enabled", "", "must be false in a drain")
	}
	return cmp.Or(validateUntil(d.Until), validateText("reason", d.Reason, MaxOverrideReason), validateText("author", d.Author, MaxOriginText))
}

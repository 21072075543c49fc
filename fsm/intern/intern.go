// Package intern shares the texts of the state: what an entry of the log brings is copied, once
// for all instances that say the same. It changes what the state costs, never what it says.
package intern

import (
	"strings"

	"github.com/rollcall-io/rollcall/internal/registry"
)

const (
	// maxInterned bounds the table, maxInternedLen the texts in it: cluster names,
	// application names, namespace ids and metadata keys, of which there are few.
	maxInterned    = 4096
	maxInternedLen = 64
	// maxSharedWithIP bounds the text that an instance's IP keeps alive where it outlives the metadata,
	// as in a tombstone.
	maxSharedWithIP = 128
)

// Table is the texts that many instances have. Whoever takes a text through it keeps
// nothing of the log entry that the text came in. It is not safe for concurrent use.
type Table struct {
	texts   map[string]string
	origins map[registry.Origin]*registry.Origin
}

// New is an empty table.
func New() Table {
	return Table{texts: make(map[string]string), origins: make(map[registry.Origin]*registry.Origin)}
}

// Get is a copy of s, the same one for the same text as far as the table reaches.
func (i Table) Get(s string) string {
	if s == "" {
		return ""
	}
	if known, found := i.texts[s]; found {
		return known
	}
	s = strings.Clone(s)
	if len(s) <= maxInternedLen {
		if len(i.texts) >= maxInterned {
			clear(i.texts)
		}
		i.texts[s] = s
	}
	return s
}

// Spec is a copy of s that keeps nothing of the texts that s was made of: ip and
// metadata values go into one new text.
func (i Table) Spec(s *registry.Spec) registry.Spec {
	kept := *s
	kept.Cluster = i.Get(s.Cluster)
	kept.App = i.Get(s.App)
	kept.InstanceID = strings.Clone(s.InstanceID)
	size := len(s.IP)
	for _, p := range s.Metadata {
		size += len(p.Value)
	}
	var own strings.Builder
	own.Grow(size)
	own.WriteString(s.IP)
	for _, p := range s.Metadata {
		own.WriteString(p.Value)
	}
	text := own.String()
	kept.IP, text = text[:len(s.IP)], text[len(s.IP):]
	if size > maxSharedWithIP {
		kept.IP = strings.Clone(s.IP)
	}
	kept.Metadata = nil
	if len(s.Metadata) > 0 {
		kept.Metadata = make(registry.Metadata, len(s.Metadata))
		for n, p := range s.Metadata {
			kept.Metadata[n].Key = i.Get(p.Key)
			kept.Metadata[n].Value, text = text[:len(p.Value)], text[len(p.Value):]
		}
	}
	return kept
}

// Metadata is a copy of m with texts of its own.
func (i Table) Metadata(m registry.Metadata) registry.Metadata {
	if len(m) == 0 {
		return nil
	}
	kept := make(registry.Metadata, len(m))
	for n, p := range m {
		kept[n] = registry.Pair{Key: i.Get(p.Key), Value: strings.Clone(p.Value)}
	}
	return kept
}

// Cluster is a copy of a cluster's settings with texts of its own.
func (i Table) Cluster(c registry.Cluster) registry.Cluster {
	c.Name = i.Get(c.Name)
	for _, text := range []*string{
		&c.Checker.Type, &c.Checker.Path, &c.Checker.Headers,
		&c.Checker.User, &c.Checker.Password, &c.Checker.Command,
	} {
		*text = i.Get(*text)
	}
	c.Metadata = i.Metadata(c.Metadata)
	return c
}

// ServiceKey is a copy of k with texts of its own.
func (i Table) ServiceKey(k registry.ServiceKey) registry.ServiceKey {
	return registry.ServiceKey{Namespace: i.Get(k.Namespace), Grouped: strings.Clone(k.Grouped)}
}

// Address is a copy of a with texts of its own. It does not keep the metadata alive that shares
// memory with the IP of a Spec.
func (i Table) Address(a registry.Address) registry.Address {
	return registry.Address{Cluster: i.Get(a.Cluster), IP: strings.Clone(a.IP), Port: a.Port}
}

// Origin is a shared, immutable copy of o; nil for nil and for the zero value.
func (i Table) Origin(o *registry.Origin) *registry.Origin {
	if o == nil || *o == (registry.Origin{}) {
		return nil
	}
	if known := i.origins[*o]; known != nil {
		return known
	}
	if len(i.origins) >= maxInterned {
		clear(i.origins)
	}
	kept := &registry.Origin{User: i.Get(o.User), Addr: strings.Clone(o.Addr), Agent: i.Get(o.Agent)}
	i.origins[*kept] = kept
	return kept
}

// Override is a copy of o with texts of its own.
func (i Table) Override(o registry.Override) *registry.Override {
	o.Key = i.InstanceKey(o.Key)
	o.Metadata, o.Reason, o.Author = i.Metadata(o.Metadata), i.Get(o.Reason), i.Get(o.Author)
	if d := o.Drain; d != nil {
		o.Drain = &registry.Drain{Host: d.Host, Reason: i.Get(d.Reason), Author: i.Get(d.Author), Until: d.Until}
	}
	return &o
}

// InstanceKey is a copy of k with texts of its own.
func (i Table) InstanceKey(k registry.InstanceKey) registry.InstanceKey {
	return i.Address(k.Address()).In(i.ServiceKey(k.Service))
}

// Edit is a copy of e with texts and values of its own.
func (i Table) Edit(e registry.InstanceEdit) *registry.InstanceEdit {
	e.Key, e.Origin = i.InstanceKey(e.Key), i.Origin(e.Origin)
	e.Weight, e.Enabled, e.Healthy = copyOf(e.Weight), copyOf(e.Enabled), copyOf(e.Healthy)
	if e.App != nil {
		e.App = new(i.Get(*e.App))
	}
	e.Metadata, e.Removed = i.Metadata(e.Metadata), i.Metadata(e.Removed)
	return &e
}

// copyOf copies a value that may be a field of a larger one, which a pointer would keep alive.
func copyOf[T any](v *T) *T {
	if v == nil {
		return nil
	}
	return new(*v)
}

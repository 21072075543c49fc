package registry

import (
	"slices"
	"strconv"
	"strings"
)

// Spec is what a client says of an instance: a registration's content, before Apply
// gives it an id, a lease and positions.
type Spec struct {
	Address
	Ephemeral bool
	Enabled   bool
	Healthy   bool
	Weight    float64
	App       string
	Metadata  Metadata
	// InstanceID is the id that a gRPC client chose, empty for a generated one.
	InstanceID string
}

// Instance is a registered instance. It is immutable once published. An instance read from a
// Service has the operator's edit and override applied; Registered gives the client's own values.
type Instance struct {
	Spec

	// Timeouts follow from the metadata; they are parsed once, in Apply.
	Timeouts Timeouts
	// SnowflakeID is the number of an instance that asked for the snowflake
	// generator plus one, and 0 for the others, whose id is made of their key.
	SnowflakeID uint32
	// Lease is the number of the lease that keeps an ephemeral instance, 0 for a
	// persistent one. Grant is the position at which that lease was last granted.
	Lease uint32
	Grant Position
	// Session is the id of the session that owns an ephemeral instance; such an instance has
	// no lease of its own. Empty for one that is kept by beats and for a persistent one.
	Session string
	// Generation is the position of the registration. A re-registration makes a new one.
	Generation Position

	// Since is the entry time, in milliseconds, since which the key has been registered without
	// a break. Modified is the index of the last change of the spec after that. Origin is who
	// registered it last. All three are zero for what happened below feature level 3.
	Since    int64
	Modified uint64
	Origin   *Origin

	// OverGRPC says that a gRPC client has registered a persistent instance, and so repeats that after each reconnect.
	OverGRPC bool
	// SetUnhealthy says that the last request about the health of a persistent instance made it unhealthy.
	// That health returns when its probes are turned off.
	SetUnhealthy bool

	overlay *overlay // nil without an edit, an override or a standing drain
}

// Revision is the index of the instance's last registration or change: what a conditional write
// compares. An override has a revision of its own.
func (i *Instance) Revision() uint64 { return max(i.Generation.Index, i.Modified) }

// ID is the instanceId on the wire: the client's own, else `ip#port#cluster#group@@name` or the
// decimal number of a snowflake id (Nacos 1.4.7, "simple" and "snowflake" generators).
func (i *Instance) ID(service ServiceKey) string {
	if i.InstanceID != "" {
		return i.InstanceID
	}
	if i.SnowflakeID > 0 {
		return strconv.FormatUint(uint64(i.SnowflakeID-1), 10)
	}
	return i.IP + "#" + strconv.Itoa(int(i.Port)) + "#" + i.Cluster + "#" + service.Grouped
}

// LeaseRef names the lease that keeps the instance, as it was last granted; its number is 0
// where the instance has none.
func (i *Instance) LeaseRef() LeaseRef { return LeaseRef{Number: i.Lease, Grant: i.Grant} }

// wantsSnowflake tells whether the metadata asks for a snowflake id.
func wantsSnowflake(m Metadata) bool {
	v, _ := m.Get(KeyIDGenerator)
	return strings.EqualFold(v, "snowflake")
}

// Equal tells whether two specs say the same.
func (s Spec) Equal(o Spec) bool {
	return s.Address == o.Address && s.Ephemeral == o.Ephemeral && s.Enabled == o.Enabled &&
		s.Healthy == o.Healthy && s.Weight == o.Weight && s.App == o.App && s.InstanceID == o.InstanceID &&
		s.Metadata.Equal(o.Metadata)
}

// Limits of weights, on the wire and in the state.
const (
	MaxWeight = 10_000.0
	minWeight = 0.01
)

// ClampWeight is the weight as stored: above 10000 becomes 10000, between 0 and 0.01
// becomes 0.01, 0 stays 0 (Nacos, Service.onChange). Apply calls it, so that every
// node stores the same whatever the edge let through; what is no number becomes 0.
func ClampWeight(w float64) float64 {
	switch {
	case !(w > 0): // also NaN
		return 0
	case w < minWeight:
		return minWeight
	case w > MaxWeight:
		return MaxWeight
	}
	return w
}

// Kind of an instance, as a Deregister may demand it.
type Kind uint8

// The kinds. AnyKind takes whichever is there.
const (
	AnyKind        Kind = 0
	KindEphemeral  Kind = 1
	KindPersistent Kind = 2
)

// Target is an instance inside a service together with its kind.
type Target struct {
	Address
	Ephemeral bool
}

// Pair is one metadata entry.
type Pair struct {
	Key   string
	Value string
}

// Metadata is a set of key-value pairs, sorted by key without duplicates. It is a
// slice rather than a map so that its order is the same on every node and a small
// set costs little memory. It is immutable once built by NewMetadata or Merge.
type Metadata []Pair

// NewMetadata sorts pairs into Metadata; of a repeated key the last value wins. It
// takes ownership of pairs.
func NewMetadata(pairs []Pair) Metadata {
	if len(pairs) == 0 {
		return nil
	}
	slices.SortStableFunc(pairs, func(a, b Pair) int { return strings.Compare(a.Key, b.Key) })
	kept := pairs[:1]
	for _, p := range pairs[1:] {
		if last := &kept[len(kept)-1]; last.Key == p.Key {
			last.Value = p.Value
		} else {
			kept = append(kept, p)
		}
	}
	return Metadata(kept)
}

// Get is the value of key, and whether it is there.
func (m Metadata) Get(key string) (string, bool) {
	i, found := slices.BinarySearchFunc(m, key, func(p Pair, k string) int { return strings.Compare(p.Key, k) })
	if !found {
		return "", false
	}
	return m[i].Value, true
}

// Merge is m with the pairs of o added or replaced.
func (m Metadata) Merge(o Metadata) Metadata {
	changes := func(p Pair) bool {
		value, found := m.Get(p.Key)
		return !found || value != p.Value
	}
	if !slices.ContainsFunc(o, changes) { // hooks send back what they have read
		return m
	}
	return NewMetadata(slices.Concat(m, o))
}

// Without is m less the keys of o; the values of o do not count.
func (m Metadata) Without(o Metadata) Metadata {
	kept := make([]Pair, 0, len(m))
	for _, p := range m {
		if _, drop := o.Get(p.Key); !drop {
			kept = append(kept, p)
		}
	}
	return NewMetadata(kept)
}

// Equal tells whether both hold the same pairs.
func (m Metadata) Equal(o Metadata) bool { return slices.Equal(m, o) }

// Size is the number of bytes in keys and values, what MaxMetadata bounds.
func (m Metadata) Size() int {
	n := 0
	for _, p := range m {
		n += len(p.Key) + len(p.Value)
	}
	return n
}

package standing

import (
	"net/netip"
	"slices"

	"github.com/rollcall-io/rollcall/internal/registry"
)

// condition is the terms about one field: it has one of the values or, if negated, none of them.
type condition struct {
	field    field
	key      string
	negated  bool
	values   []string
	networks []netip.Prefix
}

func (c *condition) add(t term) {
	if t.field == network {
		c.networks = append(c.networks, t.network)
	} else {
		c.values = append(c.values, t.value)
	}
}

func (c *condition) holds(in *candidate) bool {
	switch c.field {
	case network: // Apply cannot resolve a host name, so that is neither inside nor outside
		a := in.address()
		return a.IsValid() && slices.ContainsFunc(c.networks, func(p netip.Prefix) bool { return p.Contains(a) }) != c.negated
	case cluster:
		return slices.Contains(c.values, in.Cluster) != c.negated
	case metadata:
		return slices.Contains(c.values, valueOf(in.Metadata, c.key)) != c.negated
	}
	return true
}

// valueOf is "" for a missing key. A registration may need hundreds of lookups, and among the usual few keys a test
// for equality is much cheaper than a binary search.
func valueOf(m registry.Metadata, key string) string {
	const few = 32
	if len(m) > few {
		value, _ := m.Get(key)
		return value
	}
	for i := range m {
		if m[i].Key == key {
			return m[i].Value
		}
	}
	return ""
}

// candidate is an instance whose address is parsed at most once, however many rules ask for it.
type candidate struct {
	*registry.Instance
	parsed bool
	addr   netip.Addr
}

// address is not valid for a host name.
func (c *candidate) address() netip.Addr {
	if !c.parsed {
		a, _ := netip.ParseAddr(registry.BareIP(c.IP))
		c.addr, c.parsed = a.WithZone("").Unmap(), true
	}
	return c.addr
}

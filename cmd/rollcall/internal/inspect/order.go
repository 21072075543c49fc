package inspect

import (
	"cmp"
	"net/netip"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// SortByInstance sorts as the API does, except that IPs go by value (.8 before .10) and before host names. The API
// keeps the order of their text, on which its cursors rely.
func SortByInstance[T any](items []T, key func(T) apiv1.InstanceKey) []T {
	// Items are large, and parsing an IP is dear: so it sorts small entries, which it makes once.
	entries := make([]sortEntry, len(items))
	for i, item := range items {
		k := key(item)
		ip, _ := netip.ParseAddr(registry.BareIP(k.IP)) // a host name has none
		entries[i] = sortEntry{k.Namespace, k.Group + "@@" + k.Service, k.Cluster, k.IP, ip, k.Port, i}
	}
	slices.SortFunc(entries, sortEntry.compare)
	unsorted := slices.Clone(items)
	for i, e := range entries {
		items[i] = unsorted[e.place]
	}
	return items
}

type sortEntry struct {
	namespace, grouped, cluster, host string
	ip                                netip.Addr
	port                              uint16
	place                             int
}

func (a sortEntry) compare(b sortEntry) int {
	if order := cmp.Or(strings.Compare(a.namespace, b.namespace), strings.Compare(a.grouped, b.grouped)); order != 0 {
		return order
	}
	return cmp.Or(strings.Compare(a.cluster, b.cluster), a.compareHosts(b), cmp.Compare(a.port, b.port), cmp.Compare(a.place, b.place))
}

func (a sortEntry) compareHosts(b sortEntry) int {
	switch {
	case a.ip.IsValid() && b.ip.IsValid():
		return a.ip.Compare(b.ip)
	case a.ip.IsValid():
		return -1
	case b.ip.IsValid():
		return 1
	}
	return strings.Compare(a.host, b.host)
}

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
	slices.SortStableFunc(items, func(x, y T) int {
		a, b := key(x), key(y)
		if a.ServiceKey != b.ServiceKey {
			return cmp.Or(cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Group+"@@"+a.Service, b.Group+"@@"+b.Service))
		}
		return cmp.Or(cmp.Compare(a.Cluster, b.Cluster), compareIPs(a.IP, b.IP), cmp.Compare(a.Port, b.Port))
	})
	return items
}

func compareIPs(a, b string) int {
	x, errX := netip.ParseAddr(registry.BareIP(a))
	y, errY := netip.ParseAddr(registry.BareIP(b))
	switch {
	case errX == nil && errY == nil:
		return x.Compare(y)
	case errX == nil:
		return -1
	case errY == nil:
		return 1
	}
	return strings.Compare(a, b)
}

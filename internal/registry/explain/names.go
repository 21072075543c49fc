package explain

import "strings"

// dubboName is providers:INTERFACE:VERSION:GROUP.
type dubboName struct{ iface, version, group string }

const dubboPrefix = "providers:"

// parseDubbo also reads the form without empty parts, in which a group without a version looks like a version.
func parseDubbo(name string) (d dubboName, ok bool) {
	rest, ok := strings.CutPrefix(name, dubboPrefix)
	if ok {
		d.iface, rest, _ = strings.Cut(rest, ":")
		d.version, d.group, _ = strings.Cut(rest, ":")
	}
	return d, ok
}

// Family is the same for all versions and groups of a Dubbo interface, and for other names of services that differ only
// in case or separators, such as p-orders, P_ORDERS and pOrders.
func Family(name string) string {
	if d, ok := parseDubbo(name); ok {
		return name[:len(dubboPrefix)+len(d.iface)]
	}
	return separators.Replace(strings.ToLower(name))
}

var separators = strings.NewReplacer("-", "", "_", "", ".", "", " ", "")

// Differences lists what tells two names of services apart: "name", or one or both of "Dubbo version" and "Dubbo group".
func Differences(a, b string) (parts []string) {
	if a == b {
		return nil
	}
	x, aIsDubbo := parseDubbo(a)
	y, bIsDubbo := parseDubbo(b)
	if !aIsDubbo || !bIsDubbo || x.iface != y.iface || x == y {
		return []string{"name"}
	}
	if x.version != y.version {
		parts = append(parts, "Dubbo version")
	}
	if x.group != y.group {
		parts = append(parts, "Dubbo group")
	}
	return parts
}

package airegistry

import (
	"cmp"
	"slices"
)

// route is what both generations of A2A say of an interface.
type route struct{ url, transport string }

func mainRoute(card Object) route {
	return route{card.text("url"), cmp.Or(card.text("preferredTransport"), defaultTransport)}
}

// routesIn prefers the name that A2A has for a transport in that list.
func routesIn(card Object, list string) (all []route) {
	own, copied, usual := "protocolBinding", "transport", mainRoute(card).transport
	if list == "additionalInterfaces" {
		own, copied = copied, own
	}
	for _, o := range interfacesIn(card, list) {
		all = append(all, route{o.text("url"), cmp.Or(o.text(own), o.text(copied), usual)})
	}
	return all
}

func within(some, all []route) bool {
	return !slices.ContainsFunc(some, func(r route) bool { return !slices.Contains(all, r) })
}

// mainPosition is that of a card's url in supportedInterfaces, or -1.
func mainPosition(card Object) int {
	address := card.text("url")
	return slices.IndexFunc(routesIn(card, "supportedInterfaces"), func(r route) bool { return r.url == address })
}

// disagreements are the olderFields that do not follow from supportedInterfaces, with the values that would.
// main is the position of the interface that url stands for.
func disagreements(card Object, main int) (implied Object) {
	supported := interfacesIn(card, "supportedInterfaces")
	if len(supported) == 0 {
		return nil
	}
	prefer(&implied, supported[main])
	implied = slices.DeleteFunc(implied, func(m member) bool { return card.text(m.name) == "" || alike(m.raw, card.raw(m.name)) })
	newer, older := routesIn(card, "supportedInterfaces"), routesIn(card, "additionalInterfaces")
	if !within(older, newer) || !within(newer, append(older, newer[0], newer[main])) {
		implied.set("additionalInterfaces", array(supported[1:]))
	}
	return implied
}

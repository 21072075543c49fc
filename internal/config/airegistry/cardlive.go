package airegistry

import "slices"

// looksLive reports whether a card has the form that cardFor gives to live endpoints: both lists have all addresses, url
// included. The model of Python has only additionalInterfaces.
func looksLive(card Object) bool {
	supported, additional := routesIn(card, "supportedInterfaces"), routesIn(card, "additionalInterfaces")
	return slices.Contains(additional, mainRoute(card)) && (len(supported) == 0 || len(supported) == len(additional) && within(supported, additional))
}

// listsInstances reports whether all that a card says of its addresses is true of instances of a stored version.
// They need not serve, and there may be more, since endpoints change between a query and a write.
func (s snapshot) listsInstances(card, stored Object) bool {
	service := s.registry.services.Service(s.agentService(stored.text("name"), stored.text("version")))
	if service == nil {
		return false
	}
	preferred := Object{{"url", card.raw("url")}}
	preferred.set("protocolVersion", card.raw("protocolVersion"))
	unmatched := slices.Concat(interfacesIn(card, "supportedInterfaces"), interfacesIn(card, "additionalInterfaces"), []Object{preferred})
	for _, in := range service.Instances() {
		for _, endpoint := range usable([]Object{interfaceOf(in)}, stored.text("preferredTransport"), stored.text("protocolVersion")) {
			differs := func(m member) bool { return scalar(m.raw) != endpoint.text(m.name) }
			unmatched = slices.DeleteFunc(unmatched, func(o Object) bool { return !slices.ContainsFunc(o, differs) })
		}
	}
	return len(unmatched) == 0
}

// restoreReleased puts the released addresses back into a card that was served with live endpoints. Otherwise an edit
// of the description would store today's endpoints for good.
func (s snapshot) restoreReleased(e *cardEdit, w AgentWrite) error {
	if e.base == nil || !looksLive(e.sent) {
		return nil
	}
	olderOnly, released := isEmpty(e.sent.raw("supportedInterfaces")), routesIn(e.base, "additionalInterfaces")
	// If the released card has that form too, the form does not say which of the two the client has read.
	ambiguous := looksLive(e.base) || olderOnly && slices.Contains(released, mainRoute(e.base))
	servedLive := !ambiguous && e.base.text("registrationType") == byService
	// A release by Python has none of the marks of readBack.
	fromNode := e.readBack || servedLive && olderOnly && w.Mode == Release && w.RegistrationType != byURL
	switch {
	case !fromNode, ambiguous:
	case s.listsInstances(e.sent, e.base):
		for _, field := range append([]string{"supportedInterfaces"}, olderFields...) {
			e.sent.set(field, e.base.raw(field))
		}
	case servedLive && e.sent.raw("latestVersion") != "":
		return invalid("agentCard lists live endpoints, of which one has left or was edited: read the card with registrationType=URL, " +
			"or leave out latestVersion to store these addresses")
	}
	return nil
}

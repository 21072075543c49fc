package airegistry

import (
	"cmp"
	"slices"
	"strings"
)

// A stored card says where the agent is twice: in supportedInterfaces for A2A 1.0, and in olderFields for 0.3. Whoever
// edits a card that a node returned usually changes only one side. A change of the 1.0 side counts, and a change of the
// other side alone is refused. If both counted, repeating a PUT would look like the opposite edit, and undo the first.
var olderFields = []string{"url", "preferredTransport", "protocolVersion", "additionalInterfaces"}

// cardEdit compares a card that a client has sent with the stored one that it was made from.
type cardEdit struct {
	sent Object
	// base is nil for a new name.
	base Object
	// readBack says that the card has come from a node: A2A has no latestVersion, and names a transport only once.
	readBack bool
}

// settleCard is the complete card to store. It fails if that would lose a change which the client has made.
func (s snapshot) settleCard(x *index, sent Object, w AgentWrite) (Object, error) {
	base, err := s.baseCard(x, sent)
	if err != nil {
		return nil, err
	}
	twice := func(o Object) bool { return o.raw("transport") != "" && o.raw("protocolBinding") != "" }
	e := &cardEdit{sent: slices.Clone(sent), base: base,
		readBack: sent.raw("latestVersion") != "" || slices.ContainsFunc(interfacesIn(sent, "supportedInterfaces"), twice)}
	if e.readBack && base != nil {
		o, err := s.offerOf(base, s.agentService(x.name, base.text("version")))
		if err != nil {
			return nil, err
		}
		e.restoreReleased(o.cardFor("", base, byService))
		e.restoreReleased(o.own)
	}
	err = cmp.Or(e.settleAddresses(), e.settleTransports("supportedInterfaces", "protocolBinding", "transport"),
		e.settleTransports("additionalInterfaces", "transport", "protocolBinding"), e.checkExtended(), complete(&e.sent), e.settleParameters(x, w))
	return e.sent, err
}

// baseCard is the version that is overwritten. For a new version it is one with the same interfaces, or else with the
// same url, or else the latest.
func (s snapshot) baseCard(x *index, sent Object) (Object, error) {
	stored := func(version string) (Object, error) {
		card, err := cardForm.of(s, s.key(cardPart, x.id, version))
		if card.text("name") != x.name {
			return nil, err
		}
		return card, nil
	}
	if version := sent.text("version"); x.detail(version) != nil {
		return stored(version)
	}
	nearest := x.latest
	if len(disagreements(sent)) == 0 {
		return stored(nearest)
	}
	for _, version := range x.selected("") {
		card, err := stored(version)
		if err != nil || alike(card.raw("supportedInterfaces"), sent.raw("supportedInterfaces")) {
			return card, err
		}
		if card.text("url") == sent.text("url") {
			nearest = version
		}
	}
	return stored(nearest)
}

func (e *cardEdit) changed(field string) bool { return !alike(e.sent.raw(field), e.base.raw(field)) }

// restoreReleased takes back what the node did to the addresses of a served card, if the client has left them alone.
// Otherwise an edit of the description would store today's endpoints for good.
func (e *cardEdit) restoreReleased(served Object) {
	asServed := func(field string) bool { return alike(e.sent.raw(field), served.raw(field)) }
	isPreferred := func(o Object) bool {
		var preferred Object
		prefer(&preferred, o)
		return !slices.ContainsFunc(preferred, func(m member) bool { return !alike(m.raw, e.sent.raw(m.name)) })
	}
	if !asServed("supportedInterfaces") || !asServed("additionalInterfaces") || !e.changed("supportedInterfaces") ||
		!slices.ContainsFunc(interfacesIn(served, "supportedInterfaces"), isPreferred) {
		return
	}
	for _, field := range append([]string{"supportedInterfaces"}, olderFields...) {
		e.sent.set(field, e.base.raw(field))
	}
}

// disagreements are the olderFields that do not follow from supportedInterfaces.
func disagreements(card Object) (fields []string) {
	supported := interfacesIn(card, "supportedInterfaces")
	if len(supported) == 0 {
		return nil
	}
	var implied Object
	prefer(&implied, supported[0])
	for _, m := range implied {
		if card.text(m.name) != "" && !alike(m.raw, card.raw(m.name)) {
			fields = append(fields, m.name)
		}
	}
	additional := card.raw("additionalInterfaces")
	leftOut := additional == "" && card.raw("url") == ""
	if !leftOut && !alike(additional, array(supported[1:])) && !alike(additional, array(supported)) {
		fields = append(fields, "additionalInterfaces")
	}
	return fields
}

// settleAddresses removes the olderFields that an edit has outdated, so that complete derives them again.
func (e *cardEdit) settleAddresses() error {
	fields := disagreements(e.sent)
	listed := slices.ContainsFunc(interfacesIn(e.sent, "supportedInterfaces"), func(o Object) bool { return o.text("url") == e.sent.text("url") })
	if !e.readBack && (listed || e.base == nil || len(disagreements(e.base)) > 0 || !slices.Contains(fields, "url")) {
		return nil // its author gives each generation of clients its own fields
	}
	if i := slices.IndexFunc(fields, e.changed); i >= 0 {
		return invalid("agentCard.%s and supportedInterfaces disagree: change both, or leave out either supportedInterfaces or all of %s",
			fields[i], strings.Join(olderFields, ", "))
	}
	if e.changed("supportedInterfaces") {
		e.sent.remove(fields...)
	}
	return nil
}

// settleTransports makes the two names of each transport in a list agree. own is the name that A2A has in this list.
func (e *cardEdit) settleTransports(list, own, copied string) error {
	sent, before := interfacesIn(e.sent, list), interfacesIn(e.base, list)
	settled := false
	for i, o := range sent {
		if o.text(own) == "" || o.text(copied) == "" || o.text(own) == o.text(copied) {
			continue
		}
		if i >= len(before) || before[i].text(copied) != o.text(copied) {
			return invalid("transport and protocolBinding of agentCard.%s[%d] disagree: change both, or leave out one", list, i)
		}
		sent[i].set(copied, o.raw(own))
		settled = true
	}
	if settled {
		e.sent.set(list, array(sent))
	}
	return nil
}

func (e *cardEdit) checkExtended() error {
	const field = "supportsAuthenticatedExtendedCard"
	older, newer := e.sent.raw(field), e.sent.object("capabilities").raw("extendedAgentCard")
	removedOne := e.readBack && older+newer == "true" && e.base.raw(field) == "true"
	changedOlder := older != "" && newer != "" && older != newer && e.changed(field)
	if removedOne || changedOlder {
		return invalid("agentCard.%s and capabilities.extendedAgentCard disagree: change both", field)
	}
	return nil
}

// settleParameters handles the two fields of a returned card that a write takes as parameters.
func (e *cardEdit) settleParameters(x *index, w AgentWrite) error {
	version, latest, own := e.sent.text("version"), e.sent.raw("latestVersion"), strings.ToUpper(e.sent.text("registrationType"))
	if w.Mode == Update && x.detail(version) != nil && !w.Latest && latest != "" && (latest == "true") != (version == x.latest) {
		return invalid("agentCard.latestVersion is %.8s, but the latest version is %q: leave the field out, and use setAsLatest to choose the latest", latest, x.latest)
	}
	if w.Mode == Update && own != "" && e.changed("registrationType") && cmp.Or(w.RegistrationType, own) != own {
		return invalid("agentCard.registrationType and the parameter registrationType disagree")
	}
	usual := [...]string{Release: byService, Create: byURL, Update: cmp.Or(e.base.text("registrationType"), x.fields.text("registrationType"))}[w.Mode]
	e.sent.remove("latestVersion")
	e.sent.setText("registrationType", cmp.Or(w.RegistrationType, own, usual))
	return checkRegistrationType(cmp.Or(w.RegistrationType, own))
}

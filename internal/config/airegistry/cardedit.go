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
	err = cmp.Or(s.restoreReleased(e, w), e.settleTransports("supportedInterfaces", "protocolBinding", "transport"), e.settleAddresses(),
		e.settleTransports("additionalInterfaces", "transport", "protocolBinding"), e.checkExtended(), complete(&e.sent), e.settleParameters(x, w))
	return e.sent, err
}

// baseCard is the version that is overwritten. For a new version it is one with the same interfaces or endpoints, or else with the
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
	nearest, live := x.latest, looksLive(sent)
	if !live && len(disagreements(sent, 0)) == 0 {
		return stored(nearest)
	}
	for _, version := range x.selected("") {
		card, err := stored(version)
		if err != nil || alike(card.raw("supportedInterfaces"), sent.raw("supportedInterfaces")) || live && s.listsInstances(sent, card) {
			return card, err
		}
		if card.text("url") == sent.text("url") {
			nearest = version
		}
	}
	return stored(nearest)
}

func (e *cardEdit) changed(field string) bool {
	if strings.HasSuffix(field, "Interfaces") { // a client's own file lacks what complete adds to each
		return !slices.Equal(routesIn(e.sent, field), routesIn(e.base, field))
	}
	return !alike(e.sent.raw(field), e.base.raw(field))
}

// settleAddresses keeps in step what the stored card says twice. What it gives to one generation alone is stored as sent.
func (e *cardEdit) settleAddresses() error {
	for _, m := range e.outOfStep() {
		if e.changed(m.name) {
			return invalid("agentCard.%s and supportedInterfaces disagree: change both, or leave out either supportedInterfaces or all of %s",
				m.name, strings.Join(olderFields, ", "))
		}
		e.sent.set(m.name, m.raw)
	}
	return nil
}

// outOfStep are the disagreements that the edit has caused.
func (e *cardEdit) outOfStep() Object {
	was, main := mainPosition(e.base), 0
	if was != 0 {
		main = max(mainPosition(e.sent), 0)
	}
	fields := disagreements(e.sent, main)
	if e.sent.raw("additionalInterfaces") == "" && (!e.readBack || e.sent.raw("url") == "") {
		fields.remove("additionalInterfaces")
	}
	switch {
	case !e.readBack && !e.sameFile():
		return nil
	case e.base == nil: // a copy from another name: only an interface that equals the older fields but for url was their source
		fields.remove("additionalInterfaces")
		if len(fields) > 1 || fields.find("url") < 0 {
			return nil
		}
		return fields
	case was < 0:
		fields.remove("url", "preferredTransport", "protocolVersion")
	}
	before := disagreements(e.base, max(was, 0))
	return slices.DeleteFunc(fields, func(m member) bool {
		// 1.1.0 stored the protocolVersion of the first interface, so an unchanged file can differ in it.
		return before.find(m.name) >= 0 || !e.readBack && e.changed(m.name) && (m.name == "protocolVersion" || e.changed("supportedInterfaces"))
	})
}

// sameFile reports whether a client's own card is an edit of the stored one, and not a new version of the agent or of A2A.
func (e *cardEdit) sameFile() bool {
	sent, stored := interfacesIn(e.sent, "supportedInterfaces"), interfacesIn(e.base, "supportedInterfaces")
	return !e.changed("version") && len(sent) > 0 && len(stored) > 0 &&
		slices.Contains([]string{"", stored[0].text("protocolVersion")}, sent[0].text("protocolVersion"))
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
	usual := [...]string{Release: byService, Create: byURL, Update: x.fields.text("registrationType")}[w.Mode]
	if w.Mode == Update && !e.changed("version") {
		usual = cmp.Or(e.base.text("registrationType"), usual)
	}
	e.sent.remove("latestVersion")
	e.sent.setText("registrationType", cmp.Or(w.RegistrationType, own, usual))
	return checkRegistrationType(cmp.Or(w.RegistrationType, own))
}

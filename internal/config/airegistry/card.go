package airegistry

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

const (
	// maxInterfaces bounds those that a card lists itself.
	maxInterfaces = 256
	// cardFields leaves room for those that are filled in.
	cardFields = maxMembers - 16

	// The defaults of A2A 0.3's schema, and the version that introduced supportedInterfaces.
	defaultTransport, defaultProtocol, interfacesProtocol = "JSONRPC", "0.3.0", "1.0"
)

var (
	cardShape = shape{strings: "name version description url preferredTransport protocolVersion iconUrl documentationUrl",
		objects: "capabilities provider securitySchemes", booleans: "supportsAuthenticatedExtendedCard",
		arrays: "skills supportedInterfaces additionalInterfaces defaultInputModes defaultOutputModes security"}
	capabilitiesShape = shape{booleans: "streaming pushNotifications stateTransitionHistory extendedAgentCard", arrays: "extensions"}
	interfaceShape    = shape{strings: "url transport protocolBinding protocolVersion"}
	skillShape        = shape{strings: "id name description", arrays: "tags examples inputModes outputModes"}
)

func readCard(text string) (Object, error) {
	card, err := cardShape.read("agentCard", text)
	switch {
	case err != nil:
		return nil, err
	case card == nil:
		return nil, missing("agentCard")
	case card.text("name") == "":
		return nil, missing("agentCard.name")
	case card.text("version") == "":
		return nil, missing("agentCard.version")
	case len(card) > cardFields:
		return nil, invalid("agentCard has more than %d fields", cardFields)
	}
	respell(&card, "supportedInterfaces", "additionalInterfaces", "preferredTransport", "protocolVersion", "defaultInputModes", "defaultOutputModes")
	if len(card.text("preferredTransport")) > maxName || len(card.text("protocolVersion")) > maxName { // each interface repeats them
		return nil, invalid("preferredTransport and protocolVersion must have at most %d bytes", maxName)
	}
	_, err = capabilitiesShape.of("agentCard.capabilities", card.raw("capabilities"))
	err = cmp.Or(err, cardShape.check("agentCard", card), skillShape.each("agentCard.skills", card.raw("skills")),
		readInterfaces(&card, "supportedInterfaces", maxInterfaces+1), readInterfaces(&card, "additionalInterfaces", maxInterfaces))
	if err == nil && card.text("url") == "" && isEmpty(card.raw("supportedInterfaces")) {
		err = errNoAddress
	}
	return card, err
}

var errNoAddress = missing("agentCard.url or supportedInterfaces")

// respell renames members that are in snake case, as Protobuf's JSON and Python's models allow. A default would hide them.
func respell(o *Object, names ...string) {
	for _, name := range names {
		i := slices.IndexFunc(*o, func(m member) bool { return strings.EqualFold(strings.ReplaceAll(m.name, "_", ""), name) })
		if i >= 0 && o.find(name) < 0 {
			(*o)[i].name = name
		}
	}
}

// readInterfaces refuses what usable would leave out.
func readInterfaces(card *Object, list string, limit int) error {
	all, whole := card.objects(list, limit)
	if !whole {
		return invalid("agentCard.%s must be at most %d objects", list, maxInterfaces)
	}
	for i := range all {
		field := fmt.Sprintf("agentCard.%s[%d]", list, i)
		respell(&all[i], "protocolBinding", "protocolVersion")
		switch err := interfaceShape.check(field, all[i]); {
		case err != nil:
			return err
		case all[i].text("url") == "":
			return missing(field + ".url")
		case len(all[i]) > cardFields:
			return invalid("%s has more than %d fields", field, cardFields)
		}
	}
	if len(all) > 0 {
		card.set(list, array(all))
	}
	return nil
}

func interfacesIn(card Object, list string) []Object {
	all, _ := card.objects(list, maxInterfaces+1)
	return all
}

// storedCard completes the cards of Nacos 3.1 too. It is nil for a damaged content.
func storedCard(content string) Object {
	card := parse(content)
	if card == nil || complete(&card) != nil {
		return nil
	}
	return card
}

// complete derives the fields of A2A 0.3 and of 1.0 from each other, and fills in those that Python requires.
// It does not translate securitySchemes, so Nacos' Python SDK takes a scheme of 1.0 for mutualTLS.
func complete(card *Object) error {
	if err := completeInterfaces(card); err != nil {
		return err
	}
	card.fill(`""`, "description")
	card.fill("[]", "defaultInputModes", "defaultOutputModes", "skills")
	capabilities := card.object("capabilities")
	extended := cmp.Or(capabilities.raw("extendedAgentCard"), card.raw("supportsAuthenticatedExtendedCard"))
	capabilities.set("extendedAgentCard", extended)
	card.set("supportsAuthenticatedExtendedCard", extended)
	card.set("capabilities", cmp.Or(capabilities.String(), "{}"))
	return nil
}

// completeInterfaces only adds: a card may send the clients of 0.3 to another address than those of 1.0.
func completeInterfaces(card *Object) error {
	given := func(field, usual string) string {
		if text := card.text(field); text != "" && len(text) <= maxName { // an imported card was never checked
			return text
		}
		return usual
	}
	transport, protocolVersion := given("preferredTransport", defaultTransport), given("protocolVersion", defaultProtocol)
	own := usable([]Object{{{"url", card.raw("url")}}}, transport, protocolVersion)
	additional := usable(interfacesIn(*card, "additionalInterfaces"), transport, protocolVersion)
	supported := usable(interfacesIn(*card, "supportedInterfaces"), transport, given("protocolVersion", interfacesProtocol))
	if len(supported) == 0 {
		supported = slices.Concat(own, additional)
	}
	if len(supported) == 0 {
		return errNoAddress
	}
	candidates := slices.Concat(supported, own)
	atURL := slices.IndexFunc(candidates, func(o Object) bool { return o.text("url") == card.text("url") })
	if atURL < 0 { // without a url, the transport and version were those of no address
		prefer(card, supported[0])
	}
	var preferred Object
	prefer(&preferred, candidates[max(atURL, 0)])
	for _, m := range preferred {
		card.setText(m.name, cmp.Or(card.text(m.name), scalar(m.raw)))
	}
	if card.raw("additionalInterfaces") == "" {
		additional = supported[1:]
	}
	card.set("supportedInterfaces", array(supported))
	card.set("additionalInterfaces", array(additional))
	return nil
}

// usable completes interfaces with two defaults, and leaves out those that still lack a field.
func usable(interfaces []Object, transport, protocolVersion string) (all []Object) {
	for _, o := range interfaces {
		binding := cmp.Or(o.text("protocolBinding"), o.text("transport"), transport)
		o.setText("url", o.text("url"))
		o.setText("transport", cmp.Or(o.text("transport"), binding))
		o.setText("protocolBinding", binding)
		o.setText("protocolVersion", cmp.Or(o.text("protocolVersion"), protocolVersion))
		if o.raw("url") != "" && binding != "" && o.raw("protocolVersion") != "" && len(o) <= maxMembers {
			all = append(all, o)
		}
	}
	return all
}

func prefer(card *Object, chosen Object) {
	card.set("url", chosen.raw("url"))
	card.set("preferredTransport", chosen.raw("protocolBinding"))
	card.set("protocolVersion", chosen.raw("protocolVersion"))
}

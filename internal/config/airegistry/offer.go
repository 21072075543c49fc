package airegistry

import (
	"cmp"
	"hash/maphash"
	"math"
	"net"
	"net/netip"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/rollcall-io/rollcall/registry"
)

// offer is the addresses that consumers can be given for one version of an agent.
type offer struct {
	// own is the released card without the addresses that are out of traffic. It is nil if none is left.
	own Object
	// live are the interfaces of instances, in the same order.
	live      []Object
	instances []registry.Selected
}

func (a Access) offerOf(card Object, key registry.ServiceKey) (offer, error) {
	service := a.registry.services.Service(key)
	o := offer{own: card, instances: serving(service)}
	transport, protocolVersion := card.text("preferredTransport"), card.text("protocolVersion")
	size, out := 0, outOfTraffic(service, o.instances)
	if len(out) > 0 {
		size = cardForm.cost(card.raw("supportedInterfaces")) + cardForm.cost(card.raw("additionalInterfaces"))
	}
	for _, in := range o.instances {
		size += 2*perObject + 8*(in.Metadata.Size()+len(transport)+len(protocolVersion))
	}
	if err := a.who.Reserve(size); err != nil {
		return o, err
	}
	for _, in := range o.instances {
		o.live = append(o.live, interfaceOf(in.Instance))
	}
	o.live = usable(o.live, transport, protocolVersion)
	if len(out) > 0 {
		o.own = withoutAddresses(card, out)
	}
	return o, nil
}

// outOfTraffic are the addresses of the instances that are drained, or have weight 0 while another serves.
func outOfTraffic(service *registry.Service, serving []registry.Selected) map[string]bool {
	if service == nil {
		return nil
	}
	out, weighted := map[string]bool{}, slices.ContainsFunc(serving, hasWeight)
	for _, in := range service.Instances() {
		if !in.Enabled || weighted && in.Weight == 0 {
			out[hostPort(registry.BareIP(in.IP), strconv.Itoa(int(in.Port)))] = true
		}
	}
	return out
}

// hostPort has one spelling for each address. It resolves no names.
func hostPort(host, port string) string {
	ip, err := netip.ParseAddr(host)
	if err == nil {
		host = ip.Unmap().String()
	}
	return net.JoinHostPort(strings.ToLower(host), port)
}

var defaultPorts = map[string]string{"http": "80", "ws": "80", "https": "443", "wss": "443"}

// addressOf is the hostPort of an interface. That of gRPC may have no scheme.
func addressOf(o Object) string {
	text := o.text("url")
	if !strings.Contains(text, "://") {
		text = "//" + text
	}
	u, err := url.Parse(text)
	if err != nil {
		return ""
	}
	return hostPort(u.Hostname(), cmp.Or(u.Port(), defaultPorts[u.Scheme]))
}

// withoutAddresses is nil if the card has no others.
func withoutAddresses(card Object, out map[string]bool) Object {
	isOut := func(o Object) bool { return out[addressOf(o)] }
	supported := slices.DeleteFunc(interfacesIn(card, "supportedInterfaces"), isOut)
	additional := slices.DeleteFunc(interfacesIn(card, "additionalInterfaces"), isOut)
	if len(supported) == 0 {
		return nil
	}
	card = slices.Clone(card)
	if isOut(card) {
		prefer(&card, supported[0])
		additional = supported[1:]
	}
	card.set("supportedInterfaces", array(supported))
	card.set("additionalInterfaces", array(additional))
	return card
}

// cardFor is what a caller gets, or nil if no address is left. The live endpoints also stand in for a card of the
// type URL whose own addresses are all out of traffic.
func (o offer) cardFor(caller string, released Object, registrationType string) Object {
	if len(o.live) == 0 || o.own != nil && !strings.EqualFold(registrationType, byService) {
		return o.own
	}
	card, listed := slices.Clone(released), array(o.live)
	prefer(&card, o.choose(caller, released.text("preferredTransport")))
	card.set("supportedInterfaces", listed)
	card.set("additionalInterfaces", listed)
	return card
}

var choiceSeed = maphash.MakeSeed()

// choose spreads callers over the endpoints of a transport, or over all if none has it, by weighted rendezvous hashing.
// So a caller keeps its url until that endpoint leaves or another takes its share.
func (o offer) choose(caller, transport string) (chosen Object) {
	fits := func(e Object) bool { return strings.EqualFold(e.text("protocolBinding"), transport) }
	someFits, best := slices.ContainsFunc(o.live, fits), math.Inf(-1)
	for i, e := range o.live {
		uniform := (float64(maphash.Comparable(choiceSeed, [2]string{caller, e.raw("url")})>>12) + 0.5) / (1 << 52)
		score := cmp.Or(o.instances[i].Weight, 1) / -math.Log(uniform) // if one weight is 0, all are
		if fits(e) == someFits && score > best {
			chosen, best = e, score
		}
	}
	return chosen
}

func interfaceOf(in *registry.Instance) (o Object) {
	field := func(name string) string {
		value, _ := in.Metadata.Get(agentKey(name))
		return value
	}
	scheme := strings.ToLower(cmp.Or(field("protocol"), "http"))
	if scheme == "http" && field("supportTls") == "true" {
		scheme = "https"
	}
	url := scheme + "://" + net.JoinHostPort(registry.BareIP(in.IP), strconv.Itoa(int(in.Port)))
	if path := field("path"); path != "" {
		url += "/" + strings.TrimPrefix(path, "/")
	}
	if query := field("query"); query != "" {
		url += "?" + query
	}
	o.setText("url", url)
	for _, name := range []string{"transport", "protocolVersion", "tenant"} {
		o.setText(name, field(name))
	}
	return o
}

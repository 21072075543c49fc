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

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/traffic/standing"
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
	o := offer{instances: serving(service)}
	transport, protocolVersion := card.text("preferredTransport"), card.text("protocolVersion")
	size := cardForm.cost(card.raw("supportedInterfaces")) + cardForm.cost(card.raw("additionalInterfaces"))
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
	present := outOfTraffic(service, o.instances)
	o.own = withoutAddresses(card, func(released Object) bool {
		address := addressOf(released)
		out, found := present[address]
		return out || !found && a.registry.drainsAbsent(key, address, card.text("registrationType"))
	})
	return o, nil
}

// outOfTraffic says for the address of each instance whether it is drained, or has weight 0 while another serves.
func outOfTraffic(service *registry.Service, serving []registry.Selected) map[string]bool {
	if service == nil {
		return nil
	}
	out, weighted := map[string]bool{}, slices.ContainsFunc(serving, hasWeight)
	for _, in := range service.Instances() {
		address := hostPort(registry.BareIP(in.IP), strconv.Itoa(int(in.Port)))
		out[address] = out[address] || !in.Enabled || weighted && in.Weight == 0
	}
	return out
}

// drainsAbsent reports whether a drain holds for an address without an instance. Standing drains count only for the
// type SERVICE: the address of another card may never have been an instance, so no plan has shown it.
func (r *Registry) drainsAbsent(key registry.ServiceKey, address, registrationType string) bool {
	host, digits, _ := net.SplitHostPort(address)
	port, err := strconv.ParseUint(digits, 10, 16)
	if err != nil {
		return false
	}
	var in registry.Instance
	for _, ip := range []string{"[" + host + "]", host} {
		in.Address = registry.Address{Cluster: registry.DefaultCluster, IP: ip, Port: uint16(port)}
		if r.services.Override(in.Address.In(key)).Drained() {
			return true
		}
	}
	// "All" or "outside our network" would also take an external agent that never registers.
	needsInstance := func(term string) bool { return !strings.HasPrefix(term, "network=") }
	byAddress := func(rule *standing.Rule) bool { return !slices.ContainsFunc(rule.Terms, needsInstance) }
	return registrationType == byService && slices.ContainsFunc(r.services.StandingDrains().Holding(key, &in), byAddress)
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
func withoutAddresses(card Object, isOut func(Object) bool) Object {
	supported, additional := interfacesIn(card, "supportedInterfaces"), interfacesIn(card, "additionalInterfaces")
	if !isOut(card) && !slices.ContainsFunc(supported, isOut) && !slices.ContainsFunc(additional, isOut) {
		return card
	}
	supported, additional = slices.DeleteFunc(supported, isOut), slices.DeleteFunc(additional, isOut)
	if len(supported) == 0 {
		own := usable([]Object{{{"url", card.raw("url")}}}, card.text("preferredTransport"), card.text("protocolVersion"))
		supported = append(slices.DeleteFunc(own, isOut), additional...)
	}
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
	card, i := slices.Clone(released), o.choose(caller, released.text("preferredTransport"))
	prefer(&card, o.live[i])
	card.set("supportedInterfaces", array(slices.Concat(o.live[i:i+1], o.live[:i], o.live[i+1:]))) // clients of 1.0 take the first
	card.set("additionalInterfaces", array(o.live))
	return card
}

var choiceSeed = maphash.MakeSeed()

// choose spreads callers over the endpoints of a transport, or over all if none has it, by weighted rendezvous hashing.
// So a caller keeps its url until that endpoint leaves or another takes its share.
func (o offer) choose(caller, transport string) (chosen int) {
	fits := func(e Object) bool { return strings.EqualFold(e.text("protocolBinding"), transport) }
	someFits, best := slices.ContainsFunc(o.live, fits), math.Inf(-1)
	for i, e := range o.live {
		uniform := (float64(maphash.Comparable(choiceSeed, [2]string{caller, e.raw("url")})>>12) + 0.5) / (1 << 52)
		score := cmp.Or(o.instances[i].Weight, 1) / -math.Log(uniform) // if one weight is 0, all are
		if fits(e) == someFits && score > best {
			chosen, best = i, score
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

package airegistry

import (
	"cmp"
	"fmt"
	"net"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/rollcall-io/rollcall/internal/registry"
)

const (
	serverEndpointGroup = "mcp-endpoints"
	// maxFronts bounds the entries of frontEndpointConfigList.
	maxFronts = 64
	// perObject is the memory of one element of a list besides its text, in bytes.
	perObject = 1 << 10
)

var (
	endpointShape  = shape{strings: "type", objects: "data"}
	remoteShape    = shape{strings: "exportPath", objects: "serviceRef", arrays: "frontEndpointConfigList"}
	frontShape     = shape{strings: "type protocol endpointType path", arrays: "headers"}
	referenceShape = shape{strings: "namespaceId groupName serviceName transportProtocol"}
)

// ownService is the service that comes with a version of an MCP server.
func (a Access) ownService(name, version string) registry.ServiceKey {
	return registry.ServiceKey{Namespace: a.namespace, Grouped: serverEndpointGroup + "@@" + name + "::" + version}
}

func (a Access) ownsService(name string, key registry.ServiceKey) bool {
	version, found := strings.CutPrefix(key.Grouped, a.ownService(name, "").Grouped)
	return found && key.Namespace == a.namespace && checkVersion(version) == nil
}

// serviceOf is the service that a reference names. ok is false if it names none.
func (a Access) serviceOf(ref Object) (key registry.ServiceKey, ok bool) {
	group, name := cmp.Or(ref.text("groupName"), registry.DefaultGroup), ref.text("serviceName")
	key = registry.ServiceKey{Namespace: cmp.Or(ref.text("namespaceId"), a.namespace), Grouped: group + "@@" + name}
	return key, strings.Count(key.Grouped, "@@") == 1 && key.Group() == group && registry.ValidateServiceKey(key) == nil
}

// referenced are the services that a stored server names.
func (a Access) referenced(server Object) (keys []registry.ServiceKey) {
	remote := server.object("remoteServerConfig")
	fronts, _ := remote.objects("frontEndpointConfigList", maxFronts)
	refs := []Object{remote.object("serviceRef")}
	for _, front := range fronts {
		refs = append(refs, front.object("endpointData"))
	}
	for _, ref := range refs {
		if key, ok := a.serviceOf(ref); ok {
			keys = append(keys, key)
		}
	}
	return keys
}

func isStdio(server Object) bool { return strings.EqualFold(server.text("protocol"), "stdio") }

// isLocalPackage recognizes the server.json of a program that clients start themselves. That format has no protocol.
func isLocalPackage(server Object) bool {
	packages, _ := server.objects("packages", maxMembers)
	return server.raw("remoteServerConfig") == "" &&
		slices.ContainsFunc(packages, func(p Object) bool { return p.object("transport").text("type") == "stdio" })
}

// readEndpoint sets the serviceRef of a release, and checks all services that it then refers to.
func (a Access) readEndpoint(r *release, text string) error {
	remote, badRemote := remoteShape.of("remoteServerConfig", r.server.raw("remoteServerConfig"))
	spec, badSpec := endpointShape.read("endpointSpecification", text)
	if err := cmp.Or(badRemote, badSpec); err != nil {
		return err
	}
	// A release without a specification gets a service of its own. Other writes go by the server.
	byServer := len(spec) == 0 && r.mode != Release
	if byServer && isLocalPackage(r.server) {
		r.server.fill(`"stdio"`, "protocol")
	}
	r.keepsReference = byServer && !isStdio(r.server) && remote.raw("serviceRef") != ""
	if !isStdio(r.server) && !r.keepsReference {
		ref, err := a.reference(r, spec)
		if err != nil {
			return err
		}
		remote.set("serviceRef", ref.String())
	}
	fronts, complete := remote.objects("frontEndpointConfigList", maxFronts)
	if !complete || len(remote) > maxMembers {
		return invalid("remoteServerConfig may have %d fields, and its frontEndpointConfigList %d objects", maxMembers, maxFronts)
	}
	for i := range fronts {
		if err := a.checkFront(r.Name, &fronts[i]); err != nil {
			return err
		}
	}
	if len(fronts) > 0 {
		remote.set("frontEndpointConfigList", array(fronts))
	}
	err := a.checkReference(r.Name, &remote, "serviceRef")
	r.server.set("remoteServerConfig", remote.String())
	return err
}

func missingEndpoint(r *release) error {
	return &Error{http.StatusBadRequest, codeMissing, fmt.Sprintf("%v: the protocol is %.40q and not stdio, and the write keeps no serviceRef that this version has",
		missing("endpointSpecification"), r.server.text("protocol"))}
}

func serviceRef(server Object) string { return server.object("remoteServerConfig").raw("serviceRef") }

// checkKeptReference refuses a copy of another version or namespace, which would go on using the service of its source.
func (s snapshot) checkKeptReference(x *index, r *release) error {
	if !r.keepsReference {
		return nil
	}
	stored, err := serverForm.of(s, s.key(serverPart, x.id, r.Version))
	before, _ := s.serviceOf(parse(serviceRef(stored)))
	after, _ := s.serviceOf(parse(serviceRef(r.server)))
	if err == nil && before != after {
		return missingEndpoint(r)
	}
	return err
}

// reference is the serviceRef that an endpoint specification stands for. It sets r.direct.
func (a Access) reference(r *release, spec Object) (ref Object, err error) {
	data, own := spec.object("data"), a.ownService(r.Name, r.Version)
	group, service := own.Group(), own.FullName()
	switch kind := spec.text("type"); {
	case strings.EqualFold(kind, "REF"):
		group, service = data.text("groupName"), data.text("serviceName")
		if group == "" || service == "" {
			return nil, missing("endpointSpecification.data.groupName and serviceName")
		}
	case strings.EqualFold(kind, "DIRECT"), kind == "" && len(data) > 0:
		r.direct, err = directInstance(data)
	case kind != "":
		return nil, invalid("endpointSpecification.type must be REF or DIRECT")
	case r.mode != Release:
		return nil, missingEndpoint(r)
	}
	ref = Object{{"namespaceId", quote(a.namespace)}, {"groupName", quote(group)}, {"serviceName", quote(service)}}
	ref.setText("transportProtocol", data.text("transportProtocol"))
	return ref, err
}

func (a Access) checkFront(name string, front *Object) error {
	if err := frontShape.check("frontEndpointConfigList[]", *front); err != nil {
		return err
	}
	switch kind := front.text("endpointType"); {
	case strings.EqualFold(kind, "REF"):
		front.fill("{}", "endpointData")
		return a.checkReference(name, front, "endpointData")
	case strings.EqualFold(kind, "DIRECT"):
		if _, _, ok := frontAddress(*front); !ok {
			return invalid("the endpointData of a DIRECT front endpoint must be HOST or HOST:PORT")
		}
	}
	return nil
}

// checkReference checks the member of holder that refers to a service, and spells out its defaults for other readers.
func (a Access) checkReference(name string, holder *Object, field string) error {
	ref, err := referenceShape.of(field, holder.raw(field))
	if ref == nil || err != nil {
		return err
	}
	key, ok := a.serviceOf(ref)
	if !ok {
		return invalid("%s must name a valid group and service, not %.200q", field, key.Grouped)
	}
	spelled := Object{{"namespaceId", quote(key.Namespace)}, {"groupName", quote(key.Group())}, {"serviceName", quote(key.FullName())}}
	spelled.set("transportProtocol", ref.raw("transportProtocol"))
	holder.set(field, spelled.String())
	return a.permitService(name, key, false)
}

func frontAddress(front Object) (host string, port uint16, ok bool) {
	address := front.text("endpointData")
	host, digits, err := net.SplitHostPort(address)
	if err != nil {
		if host, digits = address, "443"; front.text("protocol") == "http" {
			digits = "80"
		}
	}
	n, err := strconv.ParseUint(digits, 10, 16)
	return host, uint16(n), err == nil && registry.ValidateIP(host) == nil
}

// serving are the instances that take requests, in the order of their addresses. Java takes another order for a change.
// Responses carry no weights, so an instance of weight 0 is left out while another serves.
func serving(service *registry.Service) []registry.Selected {
	if service == nil {
		return nil
	}
	all := registry.SelectV2(service, registry.Query{HealthyOnly: true}).Hosts
	if !slices.ContainsFunc(all, hasWeight) {
		return all
	}
	return slices.DeleteFunc(all, func(in registry.Selected) bool { return !hasWeight(in) })
}

func hasWeight(in registry.Selected) bool { return in.Weight > 0 }

// endpoints are those of a referenced service. like has their other fields.
func (a Access) endpoints(ref, like Object) (all []Object, _ error) {
	key, _ := a.serviceOf(ref)
	// No release has checked a key that was written as an ordinary configuration, so it must not open another namespace.
	if key.Namespace != a.namespace && a.permitService("", key, false) != nil {
		return nil, nil
	}
	instances := serving(a.registry.services.Service(key))
	if err := a.who.Reserve(len(instances) * (perObject + 2*like.Size())); err != nil {
		return nil, err
	}
	for _, in := range instances {
		all = append(all, endpoint(in.IP, in.Port, like))
	}
	return all, nil
}

func endpoint(address string, port uint16, like Object) Object {
	return append(Object{{"address", quote(address)}, {"port", strconv.Itoa(int(port))}}, like...)
}

func endpointFields(protocol, path, headers string) Object {
	return Object{{"protocol", cmp.Or(protocol, "null")}, {"path", cmp.Or(path, "null")}, {"headers", cmp.Or(headers, "null")}}
}

// addEndpoints resolves the references of a server.
func (a Access) addEndpoints(server *Object) error {
	const copies = 4
	if err := a.who.Reserve(copies * len(server.raw("remoteServerConfig"))); err != nil {
		return err
	}
	remote := server.object("remoteServerConfig")
	if remote != nil {
		remote.fill(`""`, "exportPath") // null would fail the MCP router's whole list
		remote.fill("null", "serviceRef")
		server.set("remoteServerConfig", remote.String())
	}
	if isStdio(*server) {
		return nil
	}
	ref := remote.object("serviceRef")
	like := endpointFields(ref.raw("transportProtocol"), remote.raw("exportPath"), "")
	backends, err := a.endpoints(ref, like)
	entries, _ := remote.objects("frontEndpointConfigList", maxFronts)
	var fronts []Object
	for i := 0; i < len(entries) && err == nil; i++ {
		var more []Object
		switch front := entries[i]; strings.ToUpper(front.text("endpointType")) {
		case "REF":
			more, err = a.endpoints(front.object("endpointData"), frontFields(front))
		case "DIRECT":
			host, port, _ := frontAddress(front)
			more = []Object{endpoint(host, port, frontFields(front))}
		default:
			more, err = a.endpoints(ref, like)
		}
		fronts = append(fronts, more...)
	}
	if err == nil {
		server.set("backendEndpoints", array(backends))
		server.set("frontendEndpoints", array(fronts))
	}
	return err
}

func frontFields(front Object) Object {
	return endpointFields(front.raw("protocol"), front.raw("path"), front.raw("headers"))
}

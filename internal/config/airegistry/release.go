package airegistry

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"

	"github.com/google/uuid"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/protocol/jsonscan"
	"github.com/rollcall-io/rollcall/internal/registry"
)

var (
	serverShape = shape{strings: "id name protocol frontProtocol description status", booleans: "enabled",
		objects: "repository versionDetail remoteServerConfig localServerConfig", arrays: "packages icons"}
	repositoryShape = shape{strings: "url source id subfolder"}
	toolsShape      = shape{objects: "toolsMeta encryptData", arrays: "tools securitySchemes"}
	toolShape       = shape{strings: "name description", objects: "inputSchema"}
	resourcesShape  = shape{objects: "encryptData", arrays: "resources resourceTemplates"}
)

// derived are the fields that this package sets. Clients send them back with what they have read.
var derived = []string{"id", "namespaceId", "version", "versionDetail", "capabilities", "allVersions", "backendEndpoints", "frontendEndpoints",
	"toolSpec", "resourceSpec", "toolsDescriptionRef", "resourceDescriptionRef", "promptDescriptionRef", "latestPublishedVersion", "versionDetails"}

// ServerWrite is one version of an MCP server, as a client sends it.
type ServerWrite struct {
	Mode Mode
	// Name counts if the server has none.
	Name string
	// The specifications are JSON texts. Only the first is always required.
	Server, Tools, Resources, Endpoint string
	// Latest is for Update. A Release takes is_latest from the server.
	Latest bool
}

// release is a ServerWrite that has been checked.
type release struct {
	Ref
	mode   Mode
	latest bool
	server Object
	// sent is the server as it came, with the derived fields.
	sent Object
	// attached are the contents of the attachments.
	attached []string
	// direct is the instance of a DIRECT endpoint, or nil.
	direct *registry.Spec
	// keepsReference says that the serviceRef is the one that was sent, for lack of an endpoint specification.
	keepsReference bool
}

// PutServer stores a version with its tools and resources, all or nothing, and returns the server's id.
func (a Access) PutServer(ctx context.Context, w ServerWrite) (id string, _ error) {
	r, err := a.readRelease(w)
	if err != nil {
		return "", err
	}
	own, added := a.ownService(r.Name, r.Version), false
	var replaced []registry.Address // not what a simultaneous update adds later, or each would remove the other's
	err = a.change(ctx, func(ctx context.Context, s snapshot) ([]config.Op, error) {
		x, err := s.target(r)
		if err != nil {
			return nil, err
		}
		ops, err := s.planRelease(x, r)
		if id = x.id; err == nil && r.direct != nil { // first, so that no client sees the version without its endpoint
			present := s.persistent(own)
			if !added {
				replaced = slices.DeleteFunc(slices.Clone(present), func(other registry.Address) bool { return other == r.direct.Address })
			}
			added = added || !slices.Contains(present, r.direct.Address)
			err = s.addDirect(ctx, r)
		}
		return ops, err
	})
	switch {
	case err != nil && added:
		a.undoDirect(ctx, r)
	case err == nil && r.direct != nil && r.mode == Update:
		err = cmp.Or(a.deregister(ctx, own, replaced), a.restoreDirect(ctx, r))
	case err == nil && r.direct != nil:
		err = a.restoreDirect(ctx, r)
	}
	return id, err
}

func (a Access) readRelease(w ServerWrite) (*release, error) {
	server, err := serverShape.read("serverSpecification", w.Server)
	if err != nil {
		return nil, err
	}
	detail := server.object("versionDetail")
	r := &release{
		Ref:  Ref{server.text("id"), cmp.Or(server.text("name"), w.Name), cmp.Or(detail.text("version"), server.text("version"))},
		mode: w.Mode, latest: w.Latest || w.Mode == Release && detail.text("is_latest") == "true", server: server, sent: slices.Clone(server),
	}
	switch {
	case server == nil:
		return nil, missing("serverSpecification")
	case r.Name == "":
		return nil, missing("serverSpecification.name")
	case r.Version == "":
		return nil, invalid("serverSpecification must have a version, as versionDetail.version")
	case r.ID != "" && !isUUID(r.ID):
		return nil, invalid("serverSpecification.id must be a UUID")
	case len(r.Name) > maxName || strings.Contains(r.Name, "@") || registry.ValidateServiceKey(a.ownService(r.Name, "")) != nil:
		return nil, invalid("the name %.128q must have at most %d ASCII letters, digits and signs such as . _ - /, and no blank or @", r.Name, maxName)
	}
	_, badRepository := repositoryShape.of("serverSpecification.repository", server.raw("repository"))
	if err := cmp.Or(a.permit(r.Name, true), checkVersion(r.Version), badRepository); err != nil {
		return nil, err
	}
	if w.Resources == "" { // the MCP router updates the tools, and sends the resources back as it has read them
		w.Resources = server.raw("resourceSpec")
	}
	if w.Tools == "" {
		w.Tools = server.raw("toolSpec")
	}
	r.server.remove(derived...)
	if len(r.server)+len(derived) > maxMembers {
		return nil, invalid("serverSpecification has more than %d fields", maxMembers-len(derived))
	}
	r.server.setText("name", r.Name)
	r.server.fill("true", "enabled")
	if r.attached, err = readAttachments(w); err != nil {
		return nil, err
	}
	return r, a.readEndpoint(r, w.Endpoint)
}

// readAttachments leaves out a specification without any content, which Python sends for a server without tools.
func readAttachments(w ServerWrite) ([]string, error) {
	tools, badTools := toolsShape.read("toolSpecification", w.Tools)
	resources, badResources := resourcesShape.read("resourceSpecification", w.Resources)
	if err := cmp.Or(badTools, badResources, toolShape.each("toolSpecification.tools", tools.raw("tools"))); err != nil {
		return nil, err
	}
	has := func(spec Object, fields ...string) bool {
		return slices.ContainsFunc(fields, func(name string) bool { return spec.raw(name) != "" })
	}
	if has(tools, "tools", "securitySchemes", "encryptData") {
		tools.set("toolsMeta", enabledByDefault(tools.raw("toolsMeta")))
		tools.fill("[]", "securitySchemes")
	} else {
		tools = nil
	}
	if !has(resources, "resources", "resourceTemplates", "encryptData") {
		resources = nil
	}
	if len(tools) > maxMembers {
		return nil, invalid("toolSpecification has more than %d fields", maxMembers)
	}
	return []string{tools.String(), resources.String()}, nil
}

// enabledByDefault is toolsMeta in which each tool says whether it is enabled, as Nacos stores it. A gateway written in Go
// would take a missing field for false.
func enabledByDefault(toolsMeta string) string {
	all := Object{} // its names are case-sensitive, and may be many
	jsonscan.ReadObject(toolsMeta, func(tool string, v jsonscan.Value) bool {
		if meta := parse(v.Raw); meta != nil && meta.raw("enabled") == "" {
			meta.set("enabled", "true")
			v.Raw = meta.String()
		}
		all = append(all, member{tool, v.Raw})
		return true
	})
	return all.String()
}

// target is the index that a release goes into. It has no versions if the name is new.
func (s snapshot) target(r *release) (*index, error) {
	x, err := s.serverNamed(r.Name)
	switch {
	case err != nil:
		return nil, err
	case r.ID != "" && (x == nil || x.id != r.ID) && s.get(s.indexKey(servers, r.ID)) != nil:
		return nil, invalid("the id %s belongs to another MCP server than %.128q", r.ID, r.Name)
	case x != nil && r.ID != "" && x.id != r.ID && r.mode == Create:
		return nil, conflict(codeConflict, "MCP server %q exists; update it instead", r.Name)
	case x != nil && r.ID != "" && x.id != r.ID:
		return nil, invalid("MCP server %q has the id %s, not %s", r.Name, x.id, r.ID)
	case x != nil:
		return x, nil
	case r.mode == Update:
		return nil, s.unknown(servers, r.Name)
	}
	return &index{kind: servers, id: cmp.Or(r.ID, s.freeID(r.Name)), name: r.Name}, nil
}

// freeID follows from the name, so that replicas which create it at the same moment compete for one key.
func (s snapshot) freeID(name string) string {
	for n := 0; ; n++ {
		if id := s.derivedID(name, n); s.get(s.indexKey(servers, id)) == nil {
			return id
		}
	}
}

func (a Access) derivedID(name string, attempt int) string {
	return uuid.NewSHA1(uuid.NameSpaceURL, []byte("mcp:"+a.namespace+":"+strconv.Itoa(attempt)+":"+name)).String()
}

func (s snapshot) planRelease(x *index, r *release) ([]config.Op, error) {
	if err := cmp.Or(s.checkKeptReference(x, r), s.checkEdit(x, r)); err != nil {
		return nil, err
	}
	listed := x.detail(r.Version)
	repeated := listed != nil && s.holds(x, s.versionOf(x, r, listed.text("release_date")))
	switch {
	case r.mode == Update && repeated && (!r.latest || x.latest == r.Version):
		return nil, nil
	case r.mode == Update:
	case repeated && !s.hasOtherDirect(r):
		return nil, nil
	case r.mode == Create && len(x.versions) > 0:
		return nil, conflict(codeConflict, "MCP server %q exists; update it instead", r.Name)
	case listed != nil:
		return nil, conflict(CodeVersionExists, "MCP server %q already has the version %q, with another content; release a new version", r.Name, r.Version)
	}
	return s.put(x, s.versionOf(x, r, now()))
}

// versionOf is what a release stores.
func (s snapshot) versionOf(x *index, r *release, date string) version {
	detail, server := Object{{"version", quote(r.Version)}, {"release_date", quote(date)}}, slices.Clone(r.server)
	server.setText("id", x.id)
	server.setText("version", r.Version)
	server.set("versionDetail", detail.String())
	var capabilities []string
	for i, at := range attachments {
		if r.attached[i] != "" {
			capabilities = append(capabilities, quote(at.capability))
			server.setText(at.reference, s.key(at.part, x.id, r.Version).DataID)
		}
	}
	server.set("capabilities", "["+strings.Join(capabilities, ",")+"]")
	return version{r.Version, detail, append([]string{server.String()}, r.attached...), r.latest}
}

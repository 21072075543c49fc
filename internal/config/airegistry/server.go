package airegistry

import (
	"cmp"
	"context"
	"strings"

	"github.com/google/uuid"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/protocol/jsonscan"
)

var (
	serverPart    = part{"mcp-server", "-mcp-server.json"}
	toolsPart     = part{"mcp-tools", "-mcp-tools.json"}
	resourcesPart = part{"mcp-resources", "-mcp-resources.json"}

	servers = &kind{
		noun: "MCP server", index: part{"mcp-server-versions", "-mcp-versions.json"}, parts: []part{serverPart, toolsPart, resourcesPart},
		indexTag: "nacos.internal.config=mcp", partTag: "nacos.internal.config=mcp", latestFlag: "is_latest",
		summary:  []string{"id", "protocol", "frontProtocol", "description", "repository", "enabled", "capabilities"},
		fits:     func(id, _ string) bool { return isUUID(id) },
		codeName: CodeNoServer, codeVersion: CodeNoServerVersion,
	}
)

// attachment is a part that a server refers to.
type attachment struct {
	part
	// reference is the field of the stored server, and field that of a response.
	reference, field, capability string
}

var attachments = []attachment{
	{toolsPart, "toolsDescriptionRef", "toolSpec", "TOOL"},
	{resourcesPart, "resourceDescriptionRef", "resourceSpec", "RESOURCE"},
}

// serverFields are in every response, if only as null: the MCP router fails on a missing key.
var serverFields = []string{"protocol", "frontProtocol", "description", "repository", "packages", "remoteServerConfig", "localServerConfig", "capabilities"}

func isUUID(id string) bool { return len(id) == len(uuid.Nil.String()) && uuid.Validate(id) == nil }

// Ref names an MCP server by ID or else by Name.
type Ref struct {
	ID, Name string
	// Version is empty for the latest, or in a deletion for all.
	Version string
}

// server finds an MCP server, and checks the permission for its name.
func (s snapshot) server(r Ref, write bool) (*index, error) {
	var err error
	switch {
	case r.Name != "":
		err = s.permit(r.Name, write)
	case r.ID != "":
		err = s.permitSome(write)
	default:
		err = missing("mcpName")
	}
	if err != nil {
		return nil, err
	}
	var x *index
	if r.ID == "" {
		x, err = s.serverNamed(r.Name)
	} else {
		x, err = s.index(servers, r.ID)
	}
	switch {
	case err != nil:
		return nil, err
	case x == nil:
		return nil, s.unknown(servers, cmp.Or(r.ID, r.Name))
	case r.Name == "":
		return x, s.permit(x.name, write)
	case r.Name != x.name:
		return nil, invalid("the id %s belongs to another MCP server than %.128q", x.id, r.Name)
	}
	return x, nil
}

// description is the stored server of a version. It is shared.
func (s snapshot) description(x *index, version string) (Object, error) {
	key := s.key(serverPart, x.id, version)
	stored, err := serverForm.of(s, key)
	if stored != nil || err != nil {
		return stored, err
	}
	return nil, damaged(key)
}

// Server is one version of an MCP server, with its tools and the endpoints that are healthy and enabled.
func (a Access) Server(ctx context.Context, r Ref) (Object, error) {
	return read(ctx, a, func(s snapshot) (Object, error) {
		x, err := s.server(r, false)
		if err != nil {
			return nil, err
		}
		version, err := x.resolve(r.Version)
		if err != nil {
			return nil, err
		}
		return s.serverDetail(x, version)
	})
}

func (s snapshot) serverDetail(x *index, version string) (Object, error) {
	stored, err := s.description(x, version)
	if err != nil {
		return nil, err
	}
	const added = 20
	detail := append(make(Object, 0, len(stored)+added), stored...)
	detail.setText("id", x.id)
	detail.setText("name", x.name)
	detail.setText("namespaceId", s.namespace)
	detail.setText("version", version)
	detail.set("versionDetail", x.detail(version).String())
	detail.set("allVersions", x.listed)
	for _, at := range attachments {
		content := ""
		if stored.raw(at.reference) != "" { // its value is not followed, so that it cannot lead to another name's key
			key := s.key(at.part, x.id, version)
			content, err = toolsForm.of(s, key)
			if err != nil {
				return nil, err
			}
			if content == "" {
				return nil, damaged(key)
			}
		}
		detail.remove(at.reference)
		detail.set(at.field, content)
	}
	err = s.addEndpoints(&detail)
	detail.fill("true", "enabled")
	detail.fill("null", serverFields...)
	detail.fill("null", "toolSpec", "backendEndpoints", "frontendEndpoints")
	return detail, err
}

// withDescriptions is stored tools in which each has the key description, for the MCP router. It is "" for a damaged content.
// copied is 0 if the content needed no change.
func withDescriptions(content string) (_ string, copied int) {
	spec := parse(content)
	if spec == nil {
		return "", 0
	}
	var tools strings.Builder
	tools.Grow(describedSize(spec.raw("tools")))
	changed, separator := false, "["
	jsonscan.ReadArray(spec.raw("tools"), func(v jsonscan.Value) bool {
		if tool := parse(v.Raw); tool != nil && tool.raw("description") == "" {
			tool.set("description", "null")
			v.Raw, changed = tool.String(), true
		}
		tools.WriteString(separator)
		tools.WriteString(v.Raw)
		separator = ","
		return true
	})
	if !changed {
		return content, 0
	}
	tools.WriteString("]")
	spec.set("tools", tools.String())
	return spec.String(), spec.Size()
}

// describedSize bounds the length of tools after withDescriptions.
func describedSize(tools string) int {
	return len(tools) + mostObjects(tools)*len(`,"description":null`)
}

// DeleteServer deletes one version or all, with the services that DIRECT endpoints have made.
func (a Access) DeleteServer(ctx context.Context, r Ref) error {
	return a.change(ctx, func(ctx context.Context, s snapshot) ([]config.Op, error) {
		x, err := s.server(r, true)
		if err == nil {
			_, err = x.resolve(r.Version)
		}
		if err != nil {
			return nil, err
		}
		versions := x.selected(r.Version)
		abandoned, err := s.abandoned(x, versions)
		if err != nil {
			return nil, err
		}
		for _, key := range abandoned { // first, so that repeating a failed deletion still finds them
			if err := s.dropDirect(ctx, x.name, key); err != nil {
				return nil, err
			}
		}
		return s.drop(x, versions)
	})
}

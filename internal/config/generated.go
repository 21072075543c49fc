package config

import (
	"regexp"
	"slices"
)

// Apply depends on these, so a change needs a feature level.
var (
	// dubboDefinition is the dataId of an interface's metadata, INTERFACE:VERSION:GROUP:SIDE:APPLICATION, in a group that the
	// application chooses. Dubbo 2.7 leaves out empty parts. Rules have no side, as in INTERFACE:VERSION:GROUP.condition-router.
	dubboDefinition = regexp.MustCompile(`^[^:]+:([^:]*:){0,2}(provider|consumer):.`)
	// dubboRevision is the group of an application's metadata: an MD5, or 0 without services.
	dubboRevision = regexp.MustCompile(`^([0-9a-fA-F]{32}|0)$`)
	// aiGroups hold the MCP servers and agents that have registered.
	aiGroups = []string{"mcp-server", "mcp-server-versions", "mcp-tools", "mcp-resources", "agent", "agent-version"}
)

// IsDubboDefinition reports whether a key is that of the metadata of a Dubbo interface.
func (k Key) IsDubboDefinition() bool { return dubboDefinition.MatchString(k.DataID) }

// InDubboRevision reports whether a key has the group of a Dubbo application's metadata.
func (k Key) InDubboRevision() bool { return dubboRevision.MatchString(k.Group) }

// IsGenerated reports whether a key looks like one that frameworks publish by themselves when they start. Such a key
// does not show that a cluster has its configurations. A person's key that looks the same only lets the hold begin for longer.
func (k Key) IsGenerated() bool {
	return k.IsMapping() || k.IsDubboDefinition() || k.InDubboRevision() || slices.Contains(aiGroups, k.Group)
}

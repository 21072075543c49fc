package manifest

import (
	"slices"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/internal/protocol/tag"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// createdIfAbsent are the kinds whose creation would otherwise replace what somebody has created since the read.
var createdIfAbsent = []string{"namespace", "service", "override", kindFallback, kindStandingDrain}

// noteTag keeps the tag or revision with which a resource was read. That of a node of 1.4.0 may be 0.
func (l *live) noteTag(r resource, read uint64) { l.tags[r.id()] = read }

// hasTags is false for a node of 1.4.0, which would take a tag for the service's revision.
func (l *live) hasTags() bool { return len(l.services) > 0 && l.services[0].Tag != 0 }

// guarded makes the request of a change to r fail if r is no longer as it was read.
func (l *live) guarded(r resource, request api.Request) api.Request {
	read, exists := l.tags[r.id()]
	if !exists && r.kind == "cluster" && l.hasTags() {
		request.IfTag = new(tag.Cluster(registry.NewCluster("")))
	}
	if exists || slices.Contains(createdIfAbsent, r.kind) {
		request.IfTag = api.Unchanged(exists, read)
	}
	return request
}

// removal has no condition for an override, which the pruning of its instance clears before.
func (l *live) removal(r resource) api.Request {
	if r.kind == "override" {
		return r.remove
	}
	return l.guarded(r, r.remove)
}

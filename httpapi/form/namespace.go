package form

import (
	"github.com/google/uuid"

	"github.com/rollcall-io/rollcall/internal/config/dependents"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// Kinds of a namespace as the console shows them.
const (
	namespacePublic = 0
	namespaceCustom = 2
)

// NamespaceQuota is what Nacos says of every namespace: configurations that it may hold.
const NamespaceQuota = 200

// PublicNamespace is the record of the default namespace, which has the empty id there.
var PublicNamespace = registry.Namespace{Name: registry.DefaultNamespace}

// NamespaceType is the kind of a namespace as the console shows it.
func NamespaceType(n registry.Namespace) int64 {
	if n.ID == "" {
		return namespacePublic
	}
	return namespaceCustom
}

// NamespaceRecord is the record of an id among records; the default namespace always has one.
func NamespaceRecord(records []registry.Namespace, id string) (registry.Namespace, bool) {
	if id == "" || id == registry.DefaultNamespace {
		return PublicNamespace, true
	}
	for _, n := range records {
		if n.ID == id {
			return n, true
		}
	}
	return registry.Namespace{}, false
}

// NamespaceID tells whether an id has the characters that Nacos allows in one that is
// made by hand: letters, digits, `_` and `-`, at most limit of them.
func NamespaceID(id string, limit int) bool {
	return id != "" && len(id) <= limit && AllBytes(id, "_-")
}

// RandomUUID is a version 4 UUID.
func RandomUUID() string { return uuid.NewString() }

// DeleteNamespace is the command that removes a namespace, which must not be the default one. Nacos' routes cannot
// confirm, so it takes histories and permissions without asking, and is refused for a draft, a fallback or an API token.
func DeleteNamespace(id string, outlook func(namespace string) dependents.Outlook) (command.NamespaceDelete, error) {
	if id == "" || id == registry.DefaultNamespace {
		return command.NamespaceDelete{}, registry.Invalid("namespaceId", id, "the default namespace cannot be deleted")
	}
	c := command.NamespaceDelete{ID: id}
	return c, outlook(id).Check(c)
}

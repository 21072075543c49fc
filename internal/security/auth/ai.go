package auth

import (
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/account"
)

// AI is the resource of the MCP server and the agent of a name. They have no group, so as in Nacos it is the default one.
func AI(namespace, name string) Resource {
	return Resource{namespace, registry.DefaultGroup, name, KindAI}
}

// Throughout is the identity for which a signature covers a whole namespace, if it names that one. It is for the service
// that an MCP server refers to: no client signs that.
func (id Identity) Throughout(namespace string) Identity {
	if id.scope.covers(AI(namespace, Any), Write) {
		id.scope = scope{}
	}
	return id
}

func actionOf(write bool) Action {
	if write {
		return Write
	}
	return Read
}

// AI asks for the MCP server and the agent of a name.
func (c knownCaller) AI(namespace, name string, write bool) (account.Grant, error) {
	return c.may(actionOf(write), AI(namespace, name))
}

// SomeAI asks for any one name in the namespaces that match.
func (c knownCaller) SomeAI(namespace string, write bool) error {
	return c.calls.Authority.AuthorizeSome(c.id, actionOf(write), AI(namespace, Any))
}

// Referenced asks for a service that an MCP server refers to.
func (c knownCaller) Referenced(key registry.ServiceKey, write bool) (account.Grant, error) {
	c.id = c.id.Throughout(key.Namespace)
	return c.may(actionOf(write), Service(key))
}

package permcheck

import (
	"strings"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/security/wildcard"
)

// example is a service or a configuration. prefix is that of its kind.
type example struct{ namespace, group, prefix, name string }

// coveredBy is auth.Covers, which lies above this package. A test holds the two equal.
func (e example) coveredBy(resource string) bool {
	isConfig := e.prefix != services.prefix // or stored as one
	if isConfig && strings.Contains(resource, services.prefix) || e.prefix == aiNames.prefix && strings.Contains(resource, configs.prefix) {
		return false
	}
	id, name := spelled(e.namespace), e.prefix+e.name
	namespace, rest, found := strings.Cut(resource, ":")
	if !found {
		return wildcard.Match(resource, id+":"+e.group+":"+name)
	}
	namespace = spelled(namespace)
	at := strings.Index(rest, ":"+e.prefix)
	if at < 0 {
		at = strings.LastIndexByte(rest, ':')
	}
	switch inNamespace := wildcard.Match(namespace, id); {
	case isConfig && strings.HasSuffix(namespace, "*") && strings.HasPrefix(rest, e.prefix) && strings.Contains(e.name, ":"):
		return inNamespace && wildcard.Match(rest, name)
	case at >= 0:
		return inNamespace && wildcard.Match(rest[:at], e.group) && wildcard.Match(rest[at+1:], name)
	case strings.Contains(id+e.group+e.name, ":"):
		return inNamespace && wildcard.Match(rest, e.group+":"+name)
	}
	return wildcard.Match(namespace+":"+rest, id+":"+e.group+":"+name)
}

// spelled is a namespace as permissions are matched against it.
func spelled(id string) string {
	if id == registry.DefaultNamespace {
		return ""
	}
	return id
}

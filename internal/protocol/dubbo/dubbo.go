// Package dubbo recognizes the instances that Dubbo registers and the names that it asks for. It is pure.
package dubbo

import (
	"slices"
	"strings"
)

// Registry is the setting whose parameters give Dubbo its namespace, group and account.
const Registry = "dubbo.registry.address"

// probe is the service and the configuration that each of Dubbo's clients asks for first.
const probe = "Dubbo-Nacos-Test"

// IgnoresWeights is what to tell somebody who relies on the weight of such an instance.
const IgnoresWeights = "Dubbo ignores weights, so only a drain stops its calls"

// Metadata is that of an instance.
type Metadata interface {
	Get(key string) (value string, found bool)
}

// IsProvider reports whether Dubbo has registered an instance, for an application or for an interface.
func IsProvider(m Metadata) bool {
	_, isApplication := m.Get("dubbo.metadata.storage-type")
	_, isInterface := m.Get("dubbo")
	return isApplication || isInterface
}

// IsInterface reports whether a service is named as Dubbo names an interface.
func IsInterface(name string) bool {
	category, _, found := strings.Cut(name, ":")
	return found && slices.Contains([]string{"providers", "consumers", "routers", "configurators"}, category)
}

// IsService reports whether a name is that of an interface, or of Dubbo's probe. An application's name tells nothing.
func IsService(name string) bool { return name == probe || IsInterface(name) }

var ruleEndings = []string{".configurators", ".migration", ".condition-router", ".tag-router", ".script-router", ".MESHAPPRULE"}

// IsDataID reports whether Dubbo reads or publishes such a configuration by itself.
func IsDataID(name string) bool {
	isRule := slices.ContainsFunc(ruleEndings, func(ending string) bool { return strings.HasSuffix(name, ending) })
	isDefinition := strings.Contains(name, ":provider:") || strings.Contains(name, ":consumer:")
	return name == probe || name == "dubbo.properties" || isRule || isDefinition
}

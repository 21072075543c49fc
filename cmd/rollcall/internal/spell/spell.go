// Package spell names services, configurations and consumers in the messages of commands.
package spell

import (
	"cmp"
	"net"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// Service spells a service as the argument SERVICE does.
func Service(k apiv1.ServiceKey) string {
	if k.Group == registry.DefaultGroup || strings.Contains(k.Service, "@@") {
		return k.Service
	}
	return k.Group + "@@" + k.Service
}

// Config spells a configuration as the argument NAME does.
func Config(k apiv1.ConfigKey) string {
	if k.Group == registry.DefaultGroup {
		return k.DataID
	}
	return k.Group + "/" + k.DataID
}

// NameIn is an item's name in a list of one namespace. If listed is empty, for all of them, the namespace comes first. The
// space makes that no valid name, so that no command takes it for one in its own namespace; a slash is valid in a group.
func NameIn(listed, namespace, name string) string {
	if listed != "" || namespace == "" {
		return name
	}
	return namespace + " " + name
}

// ServiceIn is NameIn for a service.
func ServiceIn(listed string, k apiv1.ServiceKey) string {
	return NameIn(listed, k.Namespace, Service(k))
}

// ConfigIn is NameIn for a configuration.
func ConfigIn(listed string, k apiv1.ConfigKey) string { return NameIn(listed, k.Namespace, Config(k)) }

// Consumer is its address with what else identifies it.
func Consumer(c apiv1.Subscriber) string {
	ip, _, err := net.SplitHostPort(c.Address)
	if err != nil { // a poller has no port
		ip = c.Address
	}
	reported := ""
	if c.IP != "" && c.IP != ip {
		reported = "at " + c.IP
	}
	details := slices.DeleteFunc([]string{cmp.Or(c.Application, c.App), c.Agent, reported}, func(text string) bool {
		return slices.Contains([]string{"", "-", "unknown", ip, c.IP}, text)
	})
	if c.Link != "" {
		details = append(details, "behind link "+c.Link)
	}
	if len(details) == 0 {
		return c.Address
	}
	return c.Address + " (" + strings.Join(details, ", ") + ")"
}

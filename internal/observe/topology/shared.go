package topology

import (
	"fmt"
	"net"
	"strconv"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/protocol/dubbo"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// keyShared is the metadata key that marks an address as shared on purpose.
const keyShared = "rollcall.shared"

// MarkedShared reports whether an instance's metadata says that several hosts may claim its address.
func MarkedShared(m registry.Metadata) bool {
	value, _ := m.Get(keyShared)
	return strings.EqualFold(value, "true")
}

// SharedAddress is an instance that live connections from several hosts claim.
type SharedAddress struct {
	Key   registry.InstanceKey
	Hosts []string
	// Age is since when there have been several.
	Age time.Duration
}

// Misleads reports whether consumers get the address from a service, which may be nil, and no operator has marked it.
func (a SharedAddress) Misleads(s *registry.Service) bool {
	if s == nil {
		return false
	}
	in := s.Instance(a.Key.Address())
	return in != nil && in.Enabled && !MarkedShared(in.Metadata)
}

// Describe names the first few hosts. The address must mislead the consumers of s.
func (a SharedAddress) Describe(s *registry.Service) apiv1.SharedAddress {
	const named = 5
	out := apiv1.SharedAddress{Address: HostPort(a.Key.Address()), Hosts: a.Hosts[:min(len(a.Hosts), named)], Total: len(a.Hosts)}
	out.Dubbo = dubbo.IsProvider(s.Instance(a.Key.Address()).Metadata)
	setting := "spring.cloud.nacos.discovery.ip"
	if out.Dubbo {
		setting = "DUBBO_IP_TO_REGISTRY"
	}
	out.Summary = fmt.Sprintf("%d hosts register %s (%s); set %s to an address that consumers reach on each, or the metadata %s=true",
		out.Total, out.Address, strings.Join(out.Hosts, ", "), setting, keyShared)
	return out
}

// HostPort spells an address without its cluster.
func HostPort(a registry.Address) string {
	return net.JoinHostPort(registry.BareIP(a.IP), strconv.Itoa(int(a.Port)))
}

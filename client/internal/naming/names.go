// Package naming has the words that a client of a registry uses: services, keys of
// instances, registrations, and the errors of all calls. They are values; package client
// exports them under the same names.
package naming

import (
	"cmp"
	"math"
	"net"
	"strconv"
	"strings"
)

// Names that stand for an empty one, as in every version of Nacos.
const (
	DefaultNamespace = "public"        // of the client
	DefaultGroup     = "DEFAULT_GROUP" // of services
	DefaultCluster   = "DEFAULT"       // of instances
)

// ServiceName is a service within the client's namespace. Where a function takes one, Name
// may also be "group@@name" with an empty Group. Servers take names up to 512 bytes of
// letters, digits and @ . : _ -, and groups up to 128.
type ServiceName struct {
	Group string // DefaultGroup when empty
	Name  string
}

// String is "group@@name", the form on the wire, with DefaultGroup for an empty one.
func (n ServiceName) String() string {
	if n.Group == "" && strings.Contains(n.Name, "@@") {
		return n.Name
	}
	return cmp.Or(n.Group, DefaultGroup) + "@@" + n.Name
}

// NormalName fills the default group in and takes "group@@name" apart. Errors:
// *InvalidError.
func NormalName(n ServiceName) (ServiceName, error) {
	if group, name, found := strings.Cut(n.Name, "@@"); found && n.Group == "" {
		n = ServiceName{group, name}
	}
	n.Group = cmp.Or(n.Group, DefaultGroup)
	if n.Name == "" || strings.Contains(n.Name, "@@") {
		return n, Invalid("service", n.Name, "must be a name, or group@@name")
	}
	return n, nil
}

// Key is what identifies an instance within the client's namespace. Empty Group and
// Cluster stand for the defaults; Service may also be "group@@service" with an empty Group.
// Keys that mean the same need not be ==: those of Registrations and of Instance have all
// fields filled in.
type Key struct {
	Group, Service, Cluster string
	IP                      string // or a host name; compared as text
	Port                    int
}

// NormalKey fills the defaults in and checks. Errors: *InvalidError.
func NormalKey(k Key) (Key, error) {
	name, err := NormalName(k.service())
	if err != nil {
		return k, err
	}
	k.Group, k.Service = name.Group, name.Name
	k.Cluster = cmp.Or(k.Cluster, DefaultCluster)
	if k.IP == "" {
		return k, Invalid("ip", "", "must be given")
	}
	if k.Port < 0 || k.Port > math.MaxUint16 {
		return k, Invalid("port", strconv.Itoa(k.Port), "must be from 0 to 65535")
	}
	return k, nil
}

// ServiceOf is the service of a key, as it is written there.
func ServiceOf(k Key) ServiceName { return k.service() }

func (k Key) service() ServiceName { return ServiceName{k.Group, k.Service} }

// String is "group@@service/cluster/ip:port", for messages.
func (k Key) String() string {
	return k.service().String() + "/" + cmp.Or(k.Cluster, DefaultCluster) + "/" + HostPort(k.IP, k.Port)
}

// Host is an instance's IP without the brackets in which some clients register an IPv6 address.
func Host(ip string) string { return strings.TrimSuffix(strings.TrimPrefix(ip, "["), "]") }

// HostPort is "ip:port", with one pair of brackets round an IPv6 address.
func HostPort(ip string, port int) string { return net.JoinHostPort(Host(ip), strconv.Itoa(port)) }

package mistakes

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/internal/observe/topology"
	"github.com/rollcall-io/rollcall/internal/protocol/sdk"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/text/ipaddr"
)

const (
	// overlap is how long two hosts may claim one address, as when it passes from a container to its successor.
	overlap = time.Minute
	// maxClaims bounds those in one member's report.
	maxClaims = 5000
)

// Claims selects the claims on an IP in a service. Without an IP it selects those that several connections
// make, and without a service too, those of all services.
type Claims struct {
	Service registry.ServiceKey
	IP      string
}

// Claim is the registration of an open connection.
type Claim struct {
	Client
	Key     registry.InstanceKey
	Session string
	Age     time.Duration
	// Relayed says that Host is a proxy or a NAT gateway, and so tells nothing about the client.
	Relayed bool `json:",omitempty"`
	// Shared is topology.MarkedShared, and Copy says that the bridge to Nacos makes it.
	Shared, Copy bool `json:",omitempty"`
}

// Claims lists those of this node. isProxy tells a trusted proxy.
func (l *Log) Claims(q Claims, isProxy func(host string) bool) (claims []Claim) {
	if l.port == nil {
		return nil
	}
	l.port.Claims(q, func(c Claim, metadata registry.Metadata) {
		c.Shared = topology.MarkedShared(metadata)
		_, c.Copy = metadata.Get(registry.KeyMirror)
		claims = append(claims, c)
	})
	if len(claims) == 0 {
		return nil
	}
	// Workers that share a port may reach the nodes through different gateways, and then look like the first containers
	// of different hosts. A gateway also carries other clients.
	first, carriesOthers := map[string]string{}, map[string]bool{}
	l.port.Connections(func(c Connection) {
		first[c.Host] = cmp.Or(first[c.Host], c.Reported)
		carriesOthers[c.Host] = carriesOthers[c.Host] || first[c.Host] != c.Reported
	})
	for i, c := range claims {
		claims[i].Relayed = isProxy(c.Host) || sdk.Of(c.Agent).HasWorkers && carriesOthers[c.Host]
	}
	// Workers on their own hosts must not crowd out the claims that come from elsewhere.
	atHome := func(c Claim) bool { return ipaddr.Same(c.Host, c.Key.IP) }
	if len(claims) > maxClaims {
		home := slices.DeleteFunc(slices.Clone(claims), func(c Claim) bool { return !atHome(c) })
		claims = append(slices.DeleteFunc(claims, atHome), home...)[:maxClaims]
	}
	return claims
}

// mayBeShared is true of what no consumer calls, and of what usually leads to a balancer.
func mayBeShared(k registry.InstanceKey) bool {
	_, isIP := ipaddr.Parse(registry.BareIP(k.IP))
	isDubboConsumer := topology.IsDubboName(k.Service) && !strings.HasPrefix(k.Service.Name(), "providers:")
	isEndpoint := k.Service.Group() == "mcp-endpoints" || k.Service.Group() == "agent-endpoints" // these take no metadata
	return k.Port == 0 || !isIP && k.IP != "localhost" || isDubboConsumer || isEndpoint
}

func onDifferentHosts(a, b Claim) bool {
	if a.Reported != "" && b.Reported != "" && !ipaddr.Same(a.Reported, b.Reported) {
		return true
	}
	return a.Host != b.Host && !a.Relayed && !b.Relayed
}

// SharedAddresses are those that several hosts have claimed for a minute, in the order of their keys.
func SharedAddresses(all []Claim) (shared []topology.SharedAddress) {
	byKey, marked := map[registry.InstanceKey][]Claim{}, map[registry.InstanceKey]bool{}
	for _, c := range all {
		marked[c.Key] = marked[c.Key] || c.Shared
		if c.Age >= overlap && !c.Copy {
			byKey[c.Key] = append(byKey[c.Key], c)
		}
	}
	for _, key := range slices.SortedFunc(maps.Keys(byKey), compareKeys) {
		if marked[key] || mayBeShared(key) { // these can have thousands of claims, and each pair would be compared
			continue
		}
		if hosts := oneOfEachHost(byKey[key]); len(hosts) > 1 {
			shared = append(shared, topology.SharedAddress{Key: key, Hosts: hostNames(hosts), Age: hosts[1].Age})
		}
	}
	return shared
}

func compareKeys(a, b registry.InstanceKey) int {
	return cmp.Or(a.Service.Compare(b.Service), a.Address().Compare(b.Address()))
}

// oneOfEachHost has the oldest first.
func oneOfEachHost(claims []Claim) (hosts []Claim) {
	slices.SortFunc(claims, func(a, b Claim) int { return cmp.Compare(b.Age, a.Age) })
	for _, c := range claims {
		if !slices.ContainsFunc(hosts, func(known Claim) bool { return !onDifferentHosts(known, c) }) {
			hosts = append(hosts, c)
		}
	}
	return hosts
}

// hostNames takes the address of a connection where that tells the hosts apart, and else the one that its client reports.
func hostNames(hosts []Claim) (names []string) {
	uses := map[string]int{}
	for _, c := range hosts {
		uses[c.Host]++
	}
	for _, c := range hosts {
		if c.Relayed || uses[c.Host] > 1 {
			names = append(names, cmp.Or(c.Reported, c.Host))
		} else {
			names = append(names, c.Host)
		}
	}
	slices.Sort(names)
	return names
}

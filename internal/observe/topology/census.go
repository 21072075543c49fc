// Package topology derives applications and their dependencies from the clients that the nodes know. It is pure, and nothing
// of it is stored. docs/problems.md has the rules.
package topology

import (
	"cmp"
	"net/netip"
	"slices"

	"github.com/rollcall-io/rollcall/internal/observe/consumers"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// Peer tells clients apart.
type Peer struct {
	Protocol   consumers.Protocol `json:"p"`
	Addr       netip.AddrPort     `json:"a"`
	Connection string             `json:"c,omitempty"`
	ClientIP   string             `json:"i,omitempty"`
	App        string             `json:"n,omitempty"`
	Agent      string             `json:"g,omitempty"`
}

// PeerOf is the client of a consumer.
func PeerOf(id *consumers.Identity) Peer {
	return Peer{Protocol: id.Protocol, Addr: id.Addr, Connection: id.Connection, ClientIP: id.ClientIP, App: id.App, Agent: id.Agent}
}

// Host is the address that the client reports, or else that of its connection.
func (p *Peer) Host() string { return cmp.Or(registry.BareIP(p.ClientIP), p.Addr.Addr().String()) }

// Use is a subscription or a recent read.
type Use struct {
	// Service is a place in Report.Services.
	Service  int    `json:"s"`
	Clusters string `json:"c,omitempty"`
	// Why is set if the client is refused, or has lacked a change for long: then Since is its time in milliseconds since 1970.
	Why   consumers.Reason `json:"w,omitempty"`
	Since int64            `json:"t,omitempty"`
}

// Client is a connection or a poller.
type Client struct {
	Peer
	Uses []Use `json:"u"`
}

// Report is the clients of one node, or of all. It travels between nodes as JSON, with short keys since it can be large.
type Report struct {
	Services []registry.ServiceKey `json:"services,omitempty"`
	Clients  []Client              `json:"clients,omitempty"`
}

// Census is what all nodes know. It is immutable.
type Census struct {
	Report
	// Unheard are the members without a report, and Incomplete says why clients may be missing.
	Unheard, Incomplete []string
	Shared              []SharedAddress
}

// Collector builds a Report. The zero value is empty.
type Collector struct {
	Report
	// Uses is their number in all.
	Uses int

	services map[registry.ServiceKey]int
	clients  map[Peer]int
	last     int
}

// Add records a use of a service. It ignores use.Service.
func (c *Collector) Add(p Peer, service registry.ServiceKey, use Use) {
	if len(c.Clients) == 0 || c.Clients[c.last].Peer != p { // a connection's uses come in a row
		c.last = placeOf(&c.clients, p, &c.Clients, Client{Peer: p})
	}
	use.Service = placeOf(&c.services, service, &c.Services, service)
	c.Clients[c.last].Uses = append(c.Clients[c.last].Uses, use)
	c.Uses++
}

// placeOf is the place of a key's item in a list, to which it adds the item if the key is new.
func placeOf[K comparable, V any](places *map[K]int, key K, list *[]V, item V) int {
	place, found := (*places)[key]
	if !found {
		if *places == nil {
			*places = map[K]int{}
		}
		place = len(*list)
		(*places)[key], *list = place, append(*list, item)
	}
	return place
}

// Merge joins the reports of several nodes, in which a poller may be several times. A client's uses are sorted by service.
func Merge(reports []Report) Report {
	var all Collector
	for _, r := range reports {
		places := make([]int, len(r.Services))
		for i, k := range r.Services {
			places[i] = placeOf(&all.services, k, &all.Services, k)
		}
		for _, client := range r.Clients {
			at := placeOf(&all.clients, client.Peer, &all.Clients, Client{Peer: client.Peer})
			uses := slices.Grow(all.Clients[at].Uses, len(client.Uses))
			for _, use := range client.Uses {
				if use.Service >= 0 && use.Service < len(places) {
					use.Service = places[use.Service]
					uses = append(uses, use)
				}
			}
			all.Clients[at].Uses = uses
		}
	}
	for i := range all.Clients {
		uses := all.Clients[i].Uses
		slices.SortFunc(uses, func(a, b Use) int {
			return cmp.Or(cmp.Compare(a.Service, b.Service), cmp.Compare(a.Clusters, b.Clusters), cmp.Compare(a.Why, b.Why))
		})
		all.Clients[i].Uses = slices.Compact(uses)
	}
	return all.Report
}

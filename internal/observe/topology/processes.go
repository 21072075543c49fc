package topology

import (
	"slices"

	"github.com/rollcall-io/rollcall/internal/observe/consumers"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// heartbeat is the protocol of an instance that its client renews over HTTP.
const heartbeat = "heartbeat"

// protocolOf is "" for a persistent instance, whose origin is an operator's tool.
func protocolOf(in *registry.Instance) string {
	switch {
	case in.Session != "":
		return string(consumers.GRPC)
	case in.Ephemeral:
		return heartbeat
	}
	return ""
}

func hostOf(in *registry.Instance) string { return registry.BareIP(in.IP) }

// texts has the different results for an application's instances and clients, sorted and without "". It is never nil.
func (a *App) texts(ofInstance func(*registry.Instance) string, ofPeer func(*Peer) string) []string {
	all := []string{}
	add := func(text string) {
		repeats := len(all) > 0 && all[len(all)-1] == text
		if text != "" && !repeats {
			all = append(all, text)
		}
	}
	for _, in := range a.instances {
		add(ofInstance(in))
	}
	for _, p := range a.peers {
		add(ofPeer(p))
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// Hosts are sorted.
func (a *App) Hosts() []string { return a.texts(hostOf, (*Peer).Host) }

// HasHost reports whether one of the Hosts passes a test. It allocates no list.
func (a *App) HasHost(test func(host string) bool) bool {
	return slices.ContainsFunc(a.instances, func(in *registry.Instance) bool { return test(hostOf(in)) }) ||
		slices.ContainsFunc(a.peers, func(p *Peer) bool { return test(p.Host()) })
}

// SDKs are sorted.
func (a *App) SDKs() []string {
	ofInstance := func(in *registry.Instance) string {
		if protocolOf(in) == "" {
			return ""
		}
		return agentOf(in)
	}
	return a.texts(ofInstance, func(p *Peer) string { return p.Agent })
}

// Connections has the ids of those over gRPC, sorted.
func (a *App) Connections() []string {
	ofPeer := func(p *Peer) string {
		if p.Protocol != consumers.GRPC {
			return ""
		}
		return p.Connection
	}
	return a.texts(func(in *registry.Instance) string { return in.Session }, ofPeer)
}

func (a *App) protocols() []string {
	return a.texts(protocolOf, func(p *Peer) string { return string(p.Protocol) })
}

func (a *App) sendsHeartbeats() bool {
	return slices.ContainsFunc(a.instances, func(in *registry.Instance) bool { return protocolOf(in) == heartbeat })
}

// addresses counts an address once, however many services or clusters it is in.
func (a *App) addresses() int {
	var all set[registry.Address]
	for _, in := range a.instances {
		all.add(registry.Address{IP: in.IP, Port: in.Port})
	}
	return len(all)
}

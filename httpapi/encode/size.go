package encode

import (
	"cmp"

	"github.com/rollcall-io/rollcall/internal/protocol/jsonwrite"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/notify"
)

const (
	// hostNames covers the member names, numbers and booleans of an instance in any dialect.
	hostNames = 336
	// shortList is the size up to which a list's escapes are not counted: that would take longer than to render it.
	shortList = 16 << 10
)

// HostsSize is at least the size of some instances of a service in a list of any dialect. Only a short list may be
// larger, by its escapes.
func HostsSize(key registry.ServiceKey, instances []*registry.Instance) int {
	size := hostsSize(key, instances, func(s string) int { return len(s) + len(`""`) })
	if size <= shortList {
		return size
	}
	return hostsSize(key, instances, jsonwrite.Size)
}

func hostsSize(key registry.ServiceKey, instances []*registry.Instance, text func(string) int) int {
	size := len(instances) * (hostNames + 2*text(key.Grouped))
	for _, in := range instances {
		size += 2*(len(in.IP)+len(in.Cluster)) + text(in.InstanceID) + text(in.App)
		for _, p := range in.Metadata {
			size += text(p.Key) + text(p.Value) + len(":,")
			if p.Key == registry.KeyIDGenerator { // Nacos 2 repeats it as a field
				size += text(p.Value)
			}
		}
	}
	return size
}

// ListSize is HostsSize for all instances of a service, which may be nil, with the list around them.
func ListSize(s *registry.Service) int {
	if s == nil {
		return 0
	}
	size := hostNames + 3*jsonwrite.Size(s.Key.Grouped) + HostsSize(s.Key, s.Instances())
	for _, p := range s.Metadata {
		size += jsonwrite.Size(p.Key) + jsonwrite.Size(p.Value) + len(":,")
	}
	return size
}

// ObjectSize is HostsSize for the largest object of a watch's batch.
func ObjectSize(batch notify.WatchBatch) (largest int) {
	if batch.Reset {
		for _, part := range resetParts(batch.Services) {
			size := 0
			for _, s := range part {
				size += ListSize(s)
			}
			largest = max(largest, size)
		}
	}
	for _, e := range batch.Events {
		size := hostNames
		for _, c := range e.Changes {
			size += hostsSize(e.Service, []*registry.Instance{cmp.Or(c.After, c.Before, &registry.Instance{})}, jsonwrite.Size)
		}
		largest = max(largest, size)
	}
	return largest
}

// NamesSize is at least the size of a list of some services' names, and of what sorts them.
func NamesSize(services []*registry.Service) (size int) {
	const perName = 24
	for _, s := range services {
		size += jsonwrite.Size(s.Key.Grouped) + perName
	}
	return size
}

// Package listsize estimates the size of an instance list in JSON without rendering it.
package listsize

import "github.com/rollcall-io/rollcall/internal/registry"

const (
	// The field names, punctuation, numbers and booleans of a list, an instance and a metadata entry.
	perList, perInstance, perEntry = 190, 160, 6
)

// Service is about the size of the list of all instances of a service, which may be nil.
func Service(s *registry.Service) int {
	size := perList
	if s != nil {
		for _, in := range s.Instances() {
			size += Instance(s.Key, in)
		}
	}
	return size
}

// Instance is about the size of one instance in a list. Its id repeats the address and the names.
func Instance(key registry.ServiceKey, in *registry.Instance) int {
	size := perInstance + 2*(len(in.IP)+len(in.Cluster)+len(key.Grouped))
	for _, p := range in.Metadata {
		size += perEntry + len(p.Key) + len(p.Value)
	}
	return size
}

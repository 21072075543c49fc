package publish

import (
	"slices"

	"github.com/rollcall-io/rollcall/internal/usage"
	"github.com/rollcall-io/rollcall/registry"
)

// Bounds of the sets that wait for their commit, in bytes. The state budget does not count them yet.
const (
	// freeBacklog is what every connection may have waiting.
	freeBacklog = 64 << 10
	// No more than that is taken from a connection that has connectionBacklog waiting, nor from any
	// while all together have nodeBacklog.
	connectionBacklog, nodeBacklog = 8 << 20, 32 << 20
)

// sharedFrom is the size of metadata from which a committed set uses the state's copy.
const sharedFrom = 256

var errBacklog = registry.ErrOverloaded.Because("too many registrations wait for their commit on this node; this one was not taken")

func sizeOf(specs []registry.Spec) (bytes int64) {
	for i := range specs {
		bytes += usage.Instance(&specs[i])
	}
	return bytes
}

// hasRoom reports whether a set of some bytes may wait in place of w, which may be nil. It needs mu.
func (s *session) hasRoom(w *want, bytes int64) bool {
	others := s.backlog
	if w != nil {
		if others -= w.backlog; bytes <= w.backlog {
			return true
		}
	}
	return bytes == 0 || others+bytes <= freeBacklog || others < connectionBacklog && s.m.backlog.Load() < nodeBacklog
}

// setBacklog notes how many bytes of a want wait for their commit. It needs mu.
func (s *session) setBacklog(w *want, bytes int64) {
	s.backlog += bytes - w.backlog
	s.m.backlog.Add(bytes - w.backlog)
	w.backlog = bytes
}

// shared is a committed set that uses the state's copy of large metadata. Otherwise the node of a
// connection would hold its instances twice.
func (s *session) shared(key registry.ServiceKey, specs []registry.Spec) []registry.Spec {
	if !slices.ContainsFunc(specs, func(spec registry.Spec) bool { return spec.Metadata.Size() >= sharedFrom }) {
		return specs
	}
	service := s.m.opts.State.Service(key)
	if service == nil {
		return specs
	}
	specs = slices.Clone(specs)
	for i := range specs {
		if in := service.Instance(specs[i].Address).Registered(); in != nil && in.Metadata.Equal(specs[i].Metadata) {
			specs[i].Metadata = in.Metadata
		}
	}
	return specs
}

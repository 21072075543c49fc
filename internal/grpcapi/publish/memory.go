package publish

import (
	"slices"

	"github.com/rollcall-io/rollcall/internal/limits/usage"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// connectionBacklog is the size of the sets waiting for their commit at which no more is taken from a
// connection. The state budget does not count them yet, so they are request memory.
const connectionBacklog = 8 << 20

// sharedFrom is the size of metadata from which a committed set uses the state's copy.
const sharedFrom = 256

var errBacklog = registry.ErrOverloaded.Because("too many registrations of this connection wait for their commit; this one was not taken")

func sizeOf(specs []registry.Spec) (bytes int64) {
	for i := range specs {
		bytes += usage.Instance(&specs[i])
	}
	return bytes
}

// reserve takes the memory for a set of some bytes that is to wait in place of w, which may be nil.
// setBacklog or trim must follow. It needs mu.
func (s *session) reserve(w *want, bytes int64) error {
	others := s.backlog
	if w != nil {
		others -= w.backlog
	}
	switch more := others + bytes - s.backlog; {
	case more <= 0:
		return nil
	case others >= connectionBacklog:
		return errBacklog
	default:
		return s.memory.Take(more)
	}
}

// setBacklog notes how many bytes of a want wait for their commit. It needs mu.
func (s *session) setBacklog(w *want, bytes int64) {
	s.backlog += bytes - w.backlog
	w.backlog = bytes
	s.trim()
}

// trim returns the memory that no set needs. It needs mu.
func (s *session) trim() { s.memory.Give(s.memory.Bytes() - s.backlog) }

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

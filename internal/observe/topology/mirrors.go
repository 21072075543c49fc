package topology

import (
	"slices"

	"github.com/rollcall-io/rollcall/internal/registry"
)

// IsMirror reports whether the instances of a namespace belong to another cluster.
func (v *View) IsMirror(namespace string) bool { return v.state.IsMirror(namespace) }

// LocalServices lists the readable services of a namespace, or of all for "", except those of mirrors.
func (v *View) LocalServices(namespace string) []*registry.Service {
	return slices.DeleteFunc(v.Services(namespace), func(s *registry.Service) bool { return v.IsMirror(s.Key.Namespace) })
}

package fallback

import (
	"fmt"
	"net"
	"strconv"

	"github.com/rollcall-io/rollcall/internal/registry"
)

// UnlessBorrowed is the ErrInvalid for a change of a borrowed instance under the borrower's name, which would succeed and do nothing.
// The service may be nil.
func UnlessBorrowed(s *registry.Service, a registry.Address) error {
	source, borrows := s.Source()
	if !borrows || s.Instance(a) != nil {
		return nil
	}
	if in := s.Served().Instance(a); in == nil || !in.Enabled {
		return nil
	}
	return registry.ErrInvalid.Because(fmt.Sprintf("%s comes from a fallback to namespace %s, group %s: change it there",
		net.JoinHostPort(registry.BareIP(a.IP), strconv.Itoa(int(a.Port))), source.Namespace, source.Group()))
}

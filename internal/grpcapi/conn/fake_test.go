package conn

import (
	"net/netip"
	"time"
)

// fakeStream is a stream on which nothing happens.
type fakeStream struct{ Stream }

// idle is the load of a node that has nothing to do.
type idle struct{}

func (idle) Delay() time.Duration            { return 0 }
func (idle) Publishers() map[netip.Addr]bool { return nil }

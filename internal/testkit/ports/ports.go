// Package ports reserves ports on loopback for tests.
package ports

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"
)

// Ports come from below the range of outgoing connections: one of those could take the
// port of a node that is down, where it cannot be held.
const (
	lowestPort = 12000
	portSpan   = 20000
)

// Set is a number of ports that are held until Release. The zero Set is empty. It is safe for concurrent use.
type Set struct{ releases []func() error }

var (
	mu    sync.Mutex // also guards every Set
	given = map[int]bool{}
)

// Add holds a port that this process has not given away before, and returns it as host:port. Unless above is 0,
// it also holds the port that is so much higher.
func (s *Set) Add(above int) (string, error) {
	mu.Lock()
	defer mu.Unlock()
	for range 1000 {
		if port := lowestPort + rand.IntN(portSpan-above); s.take(port) && (above == 0 || s.take(port+above)) {
			return fmt.Sprintf("127.0.0.1:%d", port), nil
		}
	}
	return "", errors.New("no free port on loopback")
}

func (s *Set) take(port int) bool {
	if given[port] {
		return false
	}
	release, err := Hold(port)
	if err == nil {
		given[port], s.releases = true, append(s.releases, release)
	}
	return err == nil
}

// Release lets other processes have the ports, and leaves the Set empty.
func (s *Set) Release() (err error) {
	mu.Lock()
	defer mu.Unlock()
	for _, release := range s.releases {
		err = errors.Join(err, release())
	}
	s.releases = nil
	return err
}

package configservice

import (
	"cmp"

	"github.com/rollcall-io/rollcall/internal/config"
)

// ListenerQuery selects the watches of one key, or if Key is zero those of one client address.
type ListenerQuery struct {
	Key     config.Key `json:"key"`
	Address string     `json:"address,omitempty"`
}

// Listening is one watch: a client and the checksum that it last reported for a key.
type Listening struct {
	Address string     `json:"address"`
	Key     config.Key `json:"key"`
	MD5     string     `json:"md5"`
}

// Listeners lists the watches on this node that a query selects, in no order.
func (s *Service) Listeners(q ListenerQuery) (found []Listening) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if q.Key != (config.Key{}) {
		for w := range s.watchers[q.Key] {
			found = append(found, Listening{cmp.Or(w.listener.client.Claimed, w.listener.client.Address), q.Key, w.MD5})
		}
		return found
	}
	for l := range s.listeners {
		if l.client.Address != q.Address && (l.client.Claimed == "" || l.client.Claimed != q.Address) {
			continue
		}
		for _, w := range l.watches {
			found = append(found, Listening{q.Address, w.Key(), w.MD5})
		}
	}
	return found
}

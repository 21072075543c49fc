package configservice

import "github.com/rollcall-io/rollcall/internal/config"

// AbsentWatches calls visit for each listener on this node that watches selected keys which do not exist, with those keys
// and with the ones that it gets. Neither function may block or call the service.
func (s *Service) AbsentWatches(selects func(config.Key) bool, visit func(client config.Client, app string, absent, served []config.Key)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	view := s.replica.Configs()
	if view == nil {
		return
	}
	absent := map[*Listener][]config.Key{}
	for key, watches := range s.watchers {
		if !selects(key) || view.Get(key).Live() {
			continue
		}
		for w := range watches {
			absent[w.listener] = append(absent[w.listener], key)
		}
	}
	for l, keys := range absent {
		var served []config.Key
		for name := range l.watches {
			if view.Get(name.Key()).Live() {
				served = append(served, name.Key())
			}
		}
		visit(l.client.Client, l.client.app, keys, served)
	}
}

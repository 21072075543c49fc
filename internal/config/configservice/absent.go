package configservice

import "github.com/rollcall-io/rollcall/internal/config"

// AbsentWatches calls visit for each listener on this node that watches selected keys which do not exist, with those keys
// and with the ones that it gets, until visit returns false. from, unless nil, selects the clients. No function may
// block or call the service.
func (s *Service) AbsentWatches(
	from func(config.Client) bool, selects func(config.Key) bool, visit func(client config.Client, app string, absent, served []config.Key) bool,
) {
	s.mu.Lock()
	defer s.mu.Unlock()
	view := s.replica.Configs()
	if view == nil {
		return
	}
	isAbsent := func(key config.Key) bool { return selects(key) && !view.Get(key).Live() }
	for l := range s.listenersOf(from, isAbsent) {
		var absent, served []config.Key
		for name := range l.watches {
			if key := name.Key(); view.Get(key).Live() {
				served = append(served, key)
			} else if selects(key) {
				absent = append(absent, key)
			}
		}
		if len(absent) > 0 && !visit(l.client.Client, l.client.app, absent, served) {
			return
		}
	}
}

// listenersOf are those of some clients, or if from is nil, of some keys. Notifications wait for the service's
// lock, which it needs, so it does not walk the watches of everybody else.
func (s *Service) listenersOf(from func(config.Client) bool, keys func(config.Key) bool) map[*Listener]bool {
	found := map[*Listener]bool{}
	if from != nil {
		for l := range s.listeners {
			if from(l.client.Client) {
				found[l] = true
			}
		}
		return found
	}
	for key, watches := range s.watchers {
		if !keys(key) {
			continue
		}
		for w := range watches {
			found[w.listener] = true
		}
	}
	return found
}

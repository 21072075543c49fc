package topology

import (
	"slices"

	"github.com/rollcall-io/rollcall/internal/observe/consumers"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// addBorrowers counts those who borrow a service among its consumers, or a source would look unused. An application of
// another namespace appears in that of the source as a guest, with its own namespace after its name.
func (m *Map) addBorrowers(r *Report, namespace string) {
	sources := map[int]registry.ServiceKey{}
	for i, k := range r.Services {
		if source, borrows := m.view.Service(k).Source(); borrows && (namespace == "" || source.Namespace == namespace) && m.view.MayRead(source) {
			sources[i] = source
		}
	}
	for i := 0; i < len(r.Clients) && len(sources) > 0; i++ {
		c := &r.Clients[i]
		var guests []*App
		for n, use := range c.Uses {
			source, borrows := sources[use.Service]
			if !borrows || use.Why == consumers.Denied || n > 0 && c.Uses[n-1].Service == use.Service {
				continue
			}
			a := m.borrower(&c.Peer, r.Services[use.Service].Namespace, source.Namespace)
			if a.guest && !slices.Contains(guests, a) {
				a.addPeer(&c.Peer)
				guests = append(guests, a)
			}
			m.subscribe(a, source)
		}
	}
}

func (m *Map) borrower(p *Peer, home, lender string) *App {
	name := m.view.Consumer(p, home)
	if home == lender {
		return m.app(home, name)
	}
	name.Text += " (" + home + ")"
	a := m.app(lender, name)
	a.guest = a.guest || len(a.peers) == 0 && len(a.provides) == 0
	return a
}

package configservice

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"sync"

	"github.com/rollcall-io/rollcall/internal/config"
)

// Poll is the watches of one long poll.
type Poll struct {
	access   Access
	listener *Listener
	arrived  chan struct{} // closed at the first change

	mu      sync.Mutex
	changed []Name
}

// Poll starts a long poll without watches. The caller ends it, and must not change client.Labels.
func (a Access) Poll(client config.Client) *Poll {
	p := &Poll{access: a, arrived: make(chan struct{})}
	p.listener = a.gate.service.listen(client, p, false)
	return p
}

// SetApp is Listener.SetApp.
func (p *Poll) SetApp(name string) { p.listener.SetApp(name) }

// Watch is Access.Watch, but refuses all watches if one is malformed or forbidden.
func (p *Poll) Watch(ctx context.Context, watches []Watch) (changed []Name, err error) {
	for _, w := range watches {
		k := w.Key()
		if err := k.Validate(); err != nil {
			return nil, err
		}
		if err := p.access.permit(k, false); err != nil {
			p.listener.Refuse(ctx, watches)
			return nil, err
		}
	}
	return p.listener.watch(ctx, watches)
}

// Notify implements Notifier.
func (p *Poll) Notify(name Name) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.changed = append(p.changed, name); len(p.changed) == 1 {
		close(p.arrived)
	}
}

// Arrived is closed at the first change after Watch.
func (p *Poll) Arrived() <-chan struct{} { return p.arrived }

// Changed are the names that have changed since Watch, each once. The error is a *Denied for one whose
// permission was revoked meanwhile.
func (p *Poll) Changed() ([]Name, error) {
	p.mu.Lock()
	names := slices.Clone(p.changed)
	p.mu.Unlock()
	slices.SortFunc(names, func(a, b Name) int {
		return cmp.Or(a.Key().Compare(b.Key()), strings.Compare(a.Tenant, b.Tenant))
	})
	names = slices.Compact(names)
	for _, name := range names {
		if err := p.access.permit(name.Key(), false); err != nil {
			return nil, err
		}
	}
	return names, nil
}

// End ends all watches. left says that the client did not wait for the response.
func (p *Poll) End(left bool) {
	p.listener.service.mu.Lock()
	defer p.listener.service.mu.Unlock()
	p.listener.close(left)
}

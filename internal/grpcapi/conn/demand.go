package conn

import (
	"maps"
	"slices"
	"sync"

	"github.com/rollcall-io/rollcall/internal/observe/consumers"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// demand counts the views that ask for clusters, so that finding what clients ask for takes no walk of all subscriptions.
// The budget of pushes knows the services of the others. No other lock is taken under its own.
type demand struct {
	mu    sync.Mutex
	views map[consumers.Subject]int
}

func (d *demand) add(v *view, n int) {
	if v.clusters == "" {
		return
	}
	subject := consumers.Subject{Service: v.sub.key, Clusters: v.clusters}
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.views == nil {
		d.views = map[consumers.Subject]int{}
	}
	if d.views[subject] += n; d.views[subject] == 0 {
		delete(d.views, subject)
	}
}

// Subjects lists what at least one connection subscribes to, in no order. Each of those services is there without clusters too.
func (r Roster) Subjects() []consumers.Subject {
	topics := r.Table.budget.Topics()
	subjects := make([]consumers.Subject, 0, len(topics))
	for _, topic := range topics {
		if k, is := topic.(registry.ServiceKey); is {
			subjects = append(subjects, consumers.Subject{Service: k})
		}
	}
	d := &r.Table.demand
	d.mu.Lock()
	defer d.mu.Unlock()
	return slices.AppendSeq(subjects, maps.Keys(d.views))
}

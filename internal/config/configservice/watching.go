package configservice

import (
	"cmp"
	"context"
	"slices"

	"github.com/rollcall-io/rollcall/internal/config"
)

// Listen starts a connection's listener, without watches: an Access adds those. The caller closes it, and
// must not change client.Labels.
func (g *Gate) Listen(client config.Client, n Notifier) *Listener {
	return g.service.listen(client, n, true)
}

// Dropped is the first name that Watch left out, and why: a *Denied or a *config.Violation. It is zero for none.
type Dropped struct {
	Name
	Err error
}

// Watch adds watches to a listener or replaces their checksums, and returns those that have changed already.
// Later changes go to the Notifier. Without a majority, below the feature level or with the service off it
// returns none and no error: the Notifier hears of them once they can be confirmed. Under the
// hold, a key that the cluster knows nothing about has not changed; see config.Hold.
//
// Forbidden and malformed names are deleted from watches, which is an error only if no other is left.
// A limit is a registry.ErrTooManyInstances. After an error nothing is added.
// Without memory for new names the changed ones are still returned, if there are any, and then the new ones too.
func (a Access) Watch(ctx context.Context, l *Listener, watches []Watch) (changed []Name, dropped Dropped, err error) {
	var forbidden []Watch
	watches = slices.DeleteFunc(watches, func(w Watch) bool {
		k := w.Key()
		denied := a.permit(k, false)
		if denied != nil {
			forbidden = append(forbidden, w)
		}
		err := cmp.Or(denied, k.Validate())
		if err != nil && dropped.Err == nil {
			dropped = Dropped{w.Name, err}
		}
		return err != nil
	})
	l.Refuse(ctx, forbidden)
	if len(watches) == 0 {
		return nil, Dropped{}, dropped.Err
	}
	changed, err = l.watch(ctx, watches)
	return changed, dropped, err
}

// Listeners lists the present watches of the key in the cluster, and the members that did not respond.
func (e Entry) Listeners(ctx context.Context) (found []Listening, unanswered []string) {
	return e.gate.roster.Listeners(ctx, ListenerQuery{Key: e.key})
}

// WatchesAt lists the watches of a client address in the cluster, of the keys that the caller may read, and the
// members that did not respond.
func (a Access) WatchesAt(ctx context.Context, address string) (found []Listening, unanswered []string) {
	found, unanswered = a.gate.roster.Listeners(ctx, ListenerQuery{Address: address})
	return slices.DeleteFunc(found, func(l Listening) bool { return !a.Readable(l.Key) }), unanswered
}

// RecentWatches lists those of a key on the members that respond, including the watches of clients that have just left.
// It is empty unless the caller may read the key.
func (a Access) RecentWatches(ctx context.Context, key config.Key) []Listening {
	if !a.Readable(key) {
		return nil
	}
	found, _ := a.gate.roster.Listeners(ctx, ListenerQuery{Key: key, Ended: true})
	return found
}

// ListenersAt is WatchesAt for a response that has no place for missing members.
func (a Access) ListenersAt(ctx context.Context, address string) []Listening {
	found, _ := a.WatchesAt(ctx, address)
	return found
}

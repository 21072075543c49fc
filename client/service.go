package client

import (
	"context"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/rollcall-io/rollcall/client/internal/naming"
	"github.com/rollcall-io/rollcall/client/internal/snapshot"
	"github.com/rollcall-io/rollcall/client/internal/subscription"
)

// Service is a followed service: a handle on what this client knows of it, kept up to
// date in the background until Close. Handles of one service and the same clusters share
// what is behind them: one goroutine that asks, one stream. It is safe for concurrent use.
// After Close, its own or the client's, it still gives what was known then or later.
type Service struct {
	sub    *subscription.Subscription
	view   *snapshot.View  // nil unless Select made the handle
	ctx    context.Context // of the handle's subscriptions
	cancel context.CancelFunc
	closed atomic.Bool
}

// Follow begins to follow a service, or joins those who do. With clusters, only their
// instances are seen, as the server filters them. Each handle needs its own Close.
//
// It waits for the first list, for one round over the servers and at most as long as
// Options.Timeout. When no server gives one, the list of CacheDir or FailoverDir is used
// instead, and its Source says so. A service that does not exist is no error but empty.
//
// Errors, after which nothing is followed: *InvalidError; ErrClosed; ErrUnavailable when
// no server gave a list and there is none on disk; a *ServerError when one refused; the
// context's. A program that shall start without a registry takes FollowLazy.
func (c *Client) Follow(ctx context.Context, name ServiceName, clusters ...string) (*Service, error) {
	s, err := c.FollowLazy(name, clusters...)
	if err != nil {
		return nil, err
	}
	select {
	case <-s.sub.Tried():
	case <-ctx.Done():
		err = ctx.Err()
	case <-s.sub.Context().Done():
		err = ErrClosed
	}
	if err == nil && s.Snapshot().Source() == FromNowhere {
		err = s.sub.LastError()
	}
	if err != nil {
		s.Close()
		return nil, fmt.Errorf("follow %s: %w", s.Name(), err)
	}
	return s, nil
}

// FollowLazy is Follow without the wait: the service is empty, and its snapshot
// FromNowhere, until the first list arrives in the background, however long that takes.
// Failures are logged and repeated, after 8 s at most. It does not block. Errors:
// *InvalidError, ErrClosed.
func (c *Client) FollowLazy(name ServiceName, clusters ...string) (*Service, error) {
	name, err := naming.NormalName(name)
	if err != nil {
		return nil, err
	}
	for _, cluster := range clusters {
		if cluster == "" || strings.Contains(cluster, ",") {
			return nil, naming.Invalid("cluster", cluster, "must be a name")
		}
	}
	clusters = slices.Compact(slices.Sorted(slices.Values(clusters)))
	sub, err := c.subscriptions.Join(snapshot.ListKey{Name: name, Clusters: strings.Join(clusters, ",")})
	if err != nil {
		return nil, err
	}
	s := &Service{sub: sub}
	s.ctx, s.cancel = context.WithCancel(sub.Context())
	return s, nil
}

// Name is the service's name, with its group.
func (s *Service) Name() ServiceName { return s.sub.Name() }

// Snapshot is what is known now, never nil. It blocks on nothing and allocates nothing.
func (s *Service) Snapshot() *Snapshot { return s.view.Of(s.sub.Snapshot()) }

// Pick chooses a healthy instance at random by weight, see Snapshot.Pick. It blocks on
// nothing. The only error is ErrNoInstance.
func (s *Service) Pick() (*Instance, error) { return found(s.Snapshot().Pick()) }

// PickNear is Pick that prefers the instances of a cluster, see Snapshot.PickNear. The only
// error is ErrNoInstance.
func (s *Service) PickNear(cluster string) (*Instance, error) {
	return found(s.Snapshot().PickNear(cluster))
}

// Next goes round the healthy instances, see Snapshot.Next. The only error is
// ErrNoInstance.
func (s *Service) Next() (*Instance, error) { return found(s.Snapshot().Next()) }

// PickByKey is consistent hashing, see Snapshot.PickByKey. The only error is ErrNoInstance.
func (s *Service) PickByKey(key string) (*Instance, error) { return found(s.Snapshot().PickByKey(key)) }

func found(i *Instance) (*Instance, error) {
	if i == nil {
		return nil, ErrNoInstance
	}
	return i, nil
}

// Subscribe calls f with everything that is there, as soon as that is known and even when
// it is nothing, and from then on with what changed: one call after the other, in a
// goroutine of the subscription. Changes that come while f runs are told together by the
// next call, so that a slow f misses no state and holds up nobody. An f that panics is
// logged and called again.
//
// It does not block. The returned function ends the subscription, and so does Close of
// this handle or of the client: no call begins afterwards, one that is under way is not
// waited for, except by Client.Close, which f must not call. On a closed handle f is never
// called.
func (s *Service) Subscribe(f func(Event)) (stop func()) {
	if s.ctx.Err() != nil {
		return func() {}
	}
	return s.sub.Subscribe(s.ctx, s.view, f)
}

// Refresh asks a server now and waits for its list to be in place, at most as long as
// Options.Timeout. A list that is older than what is known counts for nothing and is no
// error. Errors: ErrClosed, ErrUnavailable (with the context's when that ended it), a
// *ServerError when a server refused.
func (s *Service) Refresh(ctx context.Context) error {
	if s.ctx.Err() != nil {
		return ErrClosed
	}
	return s.sub.Refresh(ctx)
}

// Hint has the list asked for soon, for a caller who has seen an instance fail. Any number
// of hints within 20 ms is one request. It does not block, and does nothing after Close.
func (s *Service) Hint() {
	if s.ctx.Err() == nil {
		s.sub.Hint(0, 0, "caller")
	}
}

// Close ends the handle and its subscriptions. With the last handle of a service, the
// client stops to ask for it and to be told; Close does not wait for that. Closing twice
// does nothing.
func (s *Service) Close() {
	s.cancel()
	if s.view == nil && s.closed.CompareAndSwap(false, true) {
		s.sub.Leave()
	}
}

// Selector tells whether an instance is wanted; see Service.Select. It must depend on the instance
// alone, must not block, and must be safe for concurrent use.
type Selector func(*Instance) bool

// ByMetadata selects instances whose metadata has the key with one of the values, or with any
// value when none is given.
func ByMetadata(key string, values ...string) Selector {
	values = slices.Clone(values)
	return func(i *Instance) bool {
		value, found := i.Metadata[key]
		return found && (len(values) == 0 || slices.Contains(values, value))
	}
}

// ByNetwork selects instances whose IP address is in the network. A host name never matches.
func ByNetwork(network netip.Prefix) Selector {
	return func(i *Instance) bool {
		ip, err := netip.ParseAddr(naming.Host(i.IP))
		return err == nil && network.Contains(ip.Unmap())
	}
}

// Select returns a handle that sees only the instances which pass the selector: in snapshots, picks
// and events. An instance that starts or stops to match is Added or Removed. Calls can be chained.
//
// The client does the filtering, once for each new list, so Select sends nothing and does not block.
// The handle ends with s; its own Close leaves s open. Keep it instead of selecting for each request.
func (s *Service) Select(selector Selector) *Service {
	selected := &Service{sub: s.sub, view: s.view.Narrow(selector)}
	selected.ctx, selected.cancel = context.WithCancel(s.ctx)
	return selected
}

// Package configservice serves configurations on one node, for every protocol. It decides when this
// node's state is good enough to tell: content is read locally, but "absent" makes a client delete its
// last copy, and "changed" from a node that is behind takes it back to older content, so both wait for
// a read index. Requests reach it only through an Access, which checks the caller's permission for each
// key. Its goroutines are those of Run.
package configservice

import (
	"cmp"
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/config/parsecache"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// confirmTimeout bounds the wait for a read index. SDKs give up on a call after 3 s.
const confirmTimeout = 2 * time.Second

// DefaultCacheBytes is the usual Options.CacheBytes.
const DefaultCacheBytes = 32 << 20

// Replica is this node's part of the cluster. Its methods are safe for concurrent use.
type Replica interface {
	// Proposer commits what the service itself decides.
	Proposer
	// Configs is the applied state, nil until this node has applied the start of the log. It does not block.
	Configs() *config.View
	// CatchUp returns once this node has applied every write that was acknowledged before the call.
	// Callers that wait at the same time share one round trip.
	CatchUp(ctx context.Context) error
	// AwaitCurrent may hold a read back for a moment after this node was paused.
	AwaitCurrent(ctx context.Context)
}

// Options configure a Service.
type Options struct {
	Replica Replica
	// Disabled refuses reads and writes and keeps listeners waiting.
	Disabled bool
	// AwaitImport keeps the clients of a new cluster to their snapshots until the hold is released.
	AwaitImport bool
	// BeginHeld, unless nil, sets the hold without waiting for a listener, from command.LevelHeldReads on. It reports
	// whether the cluster is new: a node that joins an older one must not change its reads.
	BeginHeld func() bool
	// Limits that are zero have their defaults.
	Limits Limits
	// CacheBytes bounds each cache of what is made from contents; 0 means DefaultCacheBytes.
	CacheBytes int
	// Log and Metrics may be nil.
	Log     hclog.Logger
	Metrics prometheus.Registerer
}

// Service is safe for concurrent use.
type Service struct {
	replica      Replica
	disabled     bool
	awaitImport  bool
	isNew        func() bool
	beginHeld    atomic.Bool
	limits       Limits
	metrics      metrics
	changes      changes
	small, large lane
	log          hclog.Logger
	holdDue      chan struct{}
	cacheBytes   int
	parsed       *parsecache.Cache

	mu        sync.Mutex
	listeners map[*Listener]struct{}
	watchers  map[config.Key]map[*watch]struct{}
	watches   int
	observers []Observer
	reminders reminders
	ended     endedListeners
	refused   refusals
	// wantsHold says that a listener of this node has called for the hold.
	wantsHold bool
	// sign is nil unless one waits to be weighed.
	sign *sign
}

// New makes a service. Listeners are notified while Run runs.
func New(o Options) *Service {
	s := &Service{
		replica: o.Replica, disabled: o.Disabled, limits: o.Limits.orDefaults(), changes: newChanges(),
		awaitImport: o.AwaitImport && !o.Disabled, isNew: o.BeginHeld,
		small: newLane(smallLaneBytes), large: newLane(largeLaneBytes),
		log: cmp.Or(o.Log, hclog.NewNullLogger()), holdDue: make(chan struct{}, 1),
		listeners: make(map[*Listener]struct{}), watchers: make(map[config.Key]map[*watch]struct{}),
	}
	s.beginHeld.Store(o.BeginHeld != nil && !o.Disabled)
	s.cacheBytes = cmp.Or(o.CacheBytes, DefaultCacheBytes)
	s.parsed = parsecache.New(s.cacheBytes)
	s.metrics = newMetrics(o.Metrics, s)
	return s
}

// Parsed is the node's cache of parsed contents, which its protocols share.
func (s *Service) Parsed() *parsecache.Cache { return s.parsed }

// CacheBytes is the bound for a protocol's own cache of contents.
func (s *Service) CacheBytes() int { return s.cacheBytes }

// unavailable marks an error after which a client should use its snapshot.
type unavailable struct{ cause *registry.Error }

func (u unavailable) Error() string { return u.cause.Error() }
func (u unavailable) Unwrap() error { return u.cause }

func notNow(reason string) error { return unavailable{registry.ErrNotReady.Because(reason)} }

// Unavailable reports whether an error says that this node cannot tell what a key holds. The response
// must send the client to its snapshot: HTTP 503 or gRPC errorCode 400, never 404 or 300. Such an
// error is also a registry.ErrNotReady.
func Unavailable(err error) bool {
	_, is := errors.AsType[unavailable](err)
	return is
}

var (
	errDisabled = notNow("the configuration service is off on this node (--config-service=false)")
	errNoState  = notNow("this node has not caught up with the cluster yet")
)

// Available is nil unless the service is off, has no state yet or awaits an import. Protocols put its error before
// a refusal of credentials: a cluster that waits for its restore does not know its clients' accounts.
func (s *Service) Available() error {
	view, err := s.applied()
	if s.awaits(view) {
		return errAwaitsImport
	}
	return err
}

// applied is this node's state as it is.
func (s *Service) applied() (*config.View, error) {
	if s.disabled {
		return nil, errDisabled
	}
	if v := s.replica.Configs(); v != nil {
		return v, nil
	}
	return nil, errNoState
}

// local is the state behind Access.Local.
func (s *Service) local(ctx context.Context) (*config.View, error) {
	s.replica.AwaitCurrent(ctx)
	return s.applied()
}

// confirmed is the state behind Access.Confirmed.
func (s *Service) confirmed(ctx context.Context) (*config.View, error) {
	if _, err := s.applied(); err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, confirmTimeout)
	defer cancel()
	if err := s.replica.CatchUp(ctx); err != nil {
		s.metrics.unconfirmed.Inc()
		return nil, notNow("this node cannot confirm its configurations with a majority: " + err.Error())
	}
	return s.applied()
}

// read is what pick finds under a key. It is nil only if a confirmed state has none.
func (e Entry) read(ctx context.Context, pick func(*config.Config) *config.Version) (*config.Version, *config.Config, error) {
	s, k := e.gate.service, e.key
	if err := k.Validate(); err != nil {
		return nil, nil, err
	}
	view, err := s.local(ctx)
	if err != nil {
		return nil, nil, err
	}
	c := view.Get(k)
	if v := pick(c); v != nil {
		return v, c, nil
	}
	if view, err = s.confirmed(ctx); err != nil {
		return nil, nil, err
	}
	c = view.Get(k)
	if c == nil && !e.native {
		return nil, nil, s.mayCallAbsent(k, view)
	}
	return pick(c), c, nil
}

// Package airegistry holds the rules for MCP servers and agent cards, for HTTP and gRPC alike. It has no state
// of its own: versions are configurations and endpoints are instances, in the layout of Nacos 3, which gateways
// read directly. Requests reach it through an Access, which checks the permission ai/NAME in place of those for
// the keys. It starts no goroutines.
package airegistry

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/config/configservice"
	"github.com/rollcall-io/rollcall/internal/config/parsecache"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/traffic/standing"
)

// changeTimeout bounds a change with all its attempts.
const changeTimeout = 15 * time.Second

// Services is the applied state of this node.
type Services interface {
	// Service is nil if there is none.
	Service(registry.ServiceKey) *registry.Service
	standing.Source
	// Override is nil if the key has none.
	Override(registry.InstanceKey) *registry.Override
}

// Registry belongs to the code that authenticates callers; handlers get an Access. It is safe for concurrent use.
type Registry struct {
	store    configservice.Access
	via      configservice.Proposer
	services Services
	parsed   *parsecache.Cache
	catalogs catalogs
}

// New makes a registry whose writes go through via.
func New(configs *configservice.Service, via configservice.Proposer, services Services) *Registry {
	return &Registry{store: configs.Gate(via, nil).For(configservice.Principal{}), via: via, services: services, parsed: configs.Parsed()}
}

// Caller is who makes one request.
type Caller struct {
	// Rights is nil for a caller who needs no login.
	Rights account.Caller
	// Connection, unless nil, is told of each permission that the caller makes use of.
	Connection configservice.Connection
	// Author goes into the history.
	Author registry.Origin
	// ID selects the endpoint that becomes the url of an agent card.
	ID string
	// Reserve is asked before memory is taken that grows with the state and not with the request.
	Reserve func(bytes int) error
}

// Access is one namespace as one request may use it, from one goroutine. The errors of its methods are an *Error, a
// *configservice.Denied, and those of configservice.Writer.Write and of Caller.Reserve.
type Access struct {
	registry  *Registry
	who       Caller
	namespace string
	reserved  map[string]int // see reserveForm
}

// For binds the registry to a caller. The empty namespace is the default one.
func (r *Registry) For(who Caller, namespace string) (Access, error) {
	namespace = cmp.Or(namespace, registry.DefaultNamespace)
	return Access{r, who, namespace, map[string]int{}}, config.ValidateNamespace(namespace)
}

func (a Access) permit(name string, write bool) error {
	if a.who.Rights == nil {
		return nil
	}
	return a.judged(a.who.Rights.AI(a.namespace, name, write))
}

func (a Access) permitSome(write bool) error {
	if a.who.Rights == nil {
		return nil
	}
	return a.judged(nil, a.who.Rights.SomeAI(a.namespace, write))
}

// permitService checks a service that the MCP server of a name refers to. Its own need no permission.
func (a Access) permitService(name string, key registry.ServiceKey, write bool) error {
	if a.who.Rights == nil || a.ownsService(name, key) {
		return nil
	}
	grant, err := a.who.Rights.Referenced(key, write)
	if err != nil {
		err = referenceDenied{err, key, write}
	}
	return a.judged(grant, err)
}

func (a Access) judged(grant account.Grant, err error) error {
	if err != nil {
		return &configservice.Denied{Cause: err}
	}
	if grant != nil && a.who.Connection != nil {
		a.who.Connection.Authorized(grant)
	}
	return nil
}

// snapshot is the namespace at one moment.
type snapshot struct {
	Access
	view configservice.View
}

// get is the formal content of a key, or nil. Gray contents do not count.
func (s snapshot) get(k config.Key) *config.Version {
	entry, _ := s.registry.store.Open(k) // the store has no caller to refuse
	return s.view.Get(entry).Content("")
}

// read runs find on this node's state, and repeats it on a confirmed one before it reports something as absent.
func read[T any](ctx context.Context, a Access, find func(snapshot) (T, error)) (found T, _ error) {
	view, err := a.registry.store.Local(ctx)
	if err != nil {
		return found, err
	}
	if found, err = find(snapshot{a, view}); !absent(err) {
		return found, err
	}
	if view, err = a.registry.store.Confirmed(ctx); err != nil {
		return found, err
	}
	return find(snapshot{a, view})
}

// change commits what plan makes of a confirmed state, in one log entry. It plans again if another write came first.
func (a Access) change(ctx context.Context, plan func(context.Context, snapshot) ([]config.Op, error)) error {
	ctx, cancel := context.WithTimeout(ctx, changeTimeout)
	defer cancel()
	for ctx.Err() == nil {
		view, err := a.registry.store.Confirmed(ctx)
		if err != nil {
			return err
		}
		ops, err := plan(ctx, snapshot{a, view})
		if err != nil || len(ops) == 0 {
			return err
		}
		_, err = a.registry.store.Writer().Write(ctx, config.Write{Author: a.who.Author, Ops: ops})
		if !errors.Is(err, registry.ErrGuardFailed) {
			return err
		}
	}
	return registry.ErrOverloaded.Because("too many changes of this name at a time; nothing was stored")
}

// op stores a content, or for "" deletes the key, on the condition that the key is still as in the snapshot.
func (s snapshot) op(k config.Key, content, name, tags string) config.Op {
	op := config.Op{Action: config.Delete, Key: k, IfRevision: new(uint64)}
	if present := s.get(k); present != nil {
		*op.IfRevision = present.Revision
	}
	if content != "" {
		op.Action = config.Put
		op.Value = config.Value{Content: content, Attributes: config.Attributes{Type: "json", AppName: name, Tags: tags}}
	}
	return op
}

// Package request is one request of the HTTP face and its answer: reading parameters from
// query and body as Nacos does (params.go, body.go), Java's spelling of numbers and
// booleans (values.go), which client asks (agent.go), what a route declares (route.go,
// access.go), and writing answers within the memory that all of them may hold
// (answer.go, memory.go). It knows no route and decides nothing. It starts no goroutines.
package request

import (
	"context"
	"net"
	"net/http"
	"slices"
	"time"

	"github.com/gin-gonic/gin"

	"github.com/rollcall-io/rollcall/internal/limits/inflight"
	"github.com/rollcall-io/rollcall/internal/observe/note"
	"github.com/rollcall-io/rollcall/internal/protocol/anycluster"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/registry/timeline"
	"github.com/rollcall-io/rollcall/internal/security/anonymous"
	"github.com/rollcall-io/rollcall/internal/security/auth"
)

// Env is what all requests of a server share. It is not changed once requests run.
type Env struct {
	// node is this node, as the headers of every answer show it.
	node Node
	// applied is the index up to which this node's state goes.
	applied func() uint64
	// maxBody bounds the body of a request, in bytes.
	maxBody int64
	// pool is the memory of the node from which requests reserve.
	pool    *inflight.Pool
	clients Clients
	headers answerHeaders
}

// Catalog tells what exists. It is safe for concurrent use and does not block.
type Catalog interface {
	anycluster.State
	// Services are the services of a namespace.
	Services(namespace string) []*registry.Service
	// NamespaceIDs are all known namespaces.
	NamespaceIDs() []string
	// Events are those of the timeline that a query selects, the newest first.
	Events(timeline.Query) []*timeline.Event
}

// Rights checks permissions. It is safe for concurrent use.
type Rights interface {
	// Authorize is nil when the caller may act on the resource.
	Authorize(id auth.Identity, action auth.Action, r auth.Resource) error
}

// Redacted returns a service as the caller may see it. Only those who may change it get the
// passwords and headers of its probes: their tools read the settings and write them back.
func Redacted(r *Context, s *registry.Service) *registry.Service {
	if r.Rights == nil || r.Rights.Authorize(r.Caller, auth.Write, auth.Service(s.Key)) == nil {
		return s
	}
	shown := *s
	shown.Clusters = slices.Clone(s.Clusters)
	for i := range shown.Clusters {
		shown.Clusters[i].Checker.Password, shown.Clusters[i].Checker.Headers = "", ""
	}
	return &shown
}

// Node tells where this node stands in its cluster. Its methods are called for every
// answer: they must be cheap and safe for concurrent use.
type Node interface {
	// Leader is the present leader, "" when none is known; self tells whether this
	// node is it.
	Leader() (id string, term uint64, self bool)
	// NodeID is the id of this node.
	NodeID() string
	// LagMs is how far this node is behind the leader, in milliseconds.
	LagMs() int64
}

// NewEnv makes the environment of a server.
func NewEnv(node Node, applied func() uint64, maxBody int64, pool *inflight.Pool, clients Clients) *Env {
	e := &Env{node: node, applied: applied, maxBody: maxBody, pool: pool, clients: clients}
	e.headers.node = []string{node.NodeID()}
	return e
}

// Context is one request being answered, with its parameters. It is pooled: nothing may
// keep it, or its buffer, after the handler returned. Strings taken from it stay good. It
// is for one goroutine.
type Context struct {
	Params
	// gin is the exchange with the client.
	Gin *gin.Context
	// Base is the parent of Context: that of the request, with the values that middleware has added.
	Base context.Context
	// start is when the header of the request had been read.
	Start time.Time
	// Origin is who sends a request that writes or needs an administrator, zero for any other.
	Origin registry.Origin
	// Reason is why the sender makes a change, for the timeline.
	Reason string
	// v2 tells that the route is one of the open API.
	V2 bool
	// V3 tells that the route is one of Nacos 3.
	V3 bool
	// V1Compat2 tells that the v1 routes behave as those of Nacos 2, not 1.4.
	V1Compat2 bool
	// Catalog is the state of this node, for checks that depend on what exists.
	Catalog Catalog
	// CatchUp waits until Catalog holds what was acknowledged anywhere before.
	CatchUp func(context.Context) error
	// index is the index of the state that a read saw; 0 means the answer shows the
	// index applied when it is written.
	Index uint64
	// hangUp ends the connection after the answer.
	HangUp bool
	// Native tells that the route is one of the native API: errors have its format, and the
	// handler reads the body.
	Native bool
	// Anonymous is what the sender may do without a login.
	Anonymous anonymous.Allowance
	// Caller is the authenticated sender of the request. It may be nobody if the request needs no login.
	Caller auth.Identity
	// Rights decides what Caller may do; nil if the request needs no login.
	Rights Rights
	// BodyLimit, unless 0, lowers the server's limit for the body that ReadParams and ReadBody take.
	BodyLimit int64
	memory    memory
	// out is the memory for a body, the request's and then the answer's.
	Out []byte
	env *Env
}

// maxPooled is the largest buffer that a pooled request keeps.
const maxPooled = 64 << 10

// New is a request to be used again and again, between begin and release.
func New(e *Env) *Context {
	return &Context{env: e, memory: memory{hold: e.pool.Hold(inflight.Client{})}}
}

// Begin makes the request that of an exchange which starts now.
func (r *Context) Begin(c *gin.Context, v2 bool) {
	r.Gin, r.Start, r.V2, r.Origin = c, time.Now(), v2, registry.Origin{}
	r.Reason = ""
	r.Base = c.Request.Context()
	if c.Request.Method == http.MethodDelete {
		r.Base = note.WithArrival(r.Base, note.Arrival{At: r.Start, Applied: r.env.applied()})
	}
}

// Release forgets all of the exchange, so that the request can be pooled.
func (r *Context) Release() {
	r.Params.reset()
	r.letGo()
	r.Base, r.Caller, r.Rights = nil, auth.Identity{}, nil
	r.Anonymous = anonymous.Nothing
	r.Gin, r.Index, r.HangUp, r.Native, r.BodyLimit = nil, 0, false, false, 0
	if cap(r.Out) > maxPooled {
		r.Out = nil
	}
}

// NeedsLogin reports whether the sender needs one even for what is no administration.
func (r *Context) NeedsLogin() bool { return !r.Anonymous.Covers(false) }

// Context ends when the client leaves or the server stops. It carries Origin and Reason to the timeline.
func (r *Context) Context() context.Context {
	if r.Origin.Addr == "" {
		return r.Base
	}
	return note.With(r.Base, command.Note{Origin: r.Origin, Reason: r.Reason})
}

// Proposer commits commands. Propose returns once the command is applied on this node, or
// registry.ErrUncertain; a refusal comes back as the error. It bounds its own waiting and
// returns early when ctx ends.
type Proposer interface {
	Propose(ctx context.Context, c command.Command) (command.Result, error)
}

// Commit commits a command and answers `ok`. It fails with what Propose fails with, and
// then nothing is answered.
func (r *Context) Commit(w Proposer, c command.Command) error {
	if _, err := w.Propose(r.Context(), c); err != nil {
		return err
	}
	return r.OK()
}

// LocalPort is the port at which the request came in, 0 when there was no socket.
func (r *Context) LocalPort() int {
	if a, ok := r.Context().Value(http.LocalAddrContextKey).(*net.TCPAddr); ok {
		return a.Port
	}
	return 0
}

// PeerHost is the address at the other end of the connection. What a header says of it
// does not count.
func (r *Context) PeerHost() string {
	host, _, err := net.SplitHostPort(r.Gin.Request.RemoteAddr)
	if err != nil {
		return r.Gin.Request.RemoteAddr
	}
	return host
}

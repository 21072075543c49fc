package rest

import (
	"context"
	"strconv"

	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/security/auth"
)

// maxReason bounds the reason of a change, in bytes.
const maxReason = 1024

// Tags checks conditions in this node's state, for a cluster whose Apply cannot yet. No method blocks.
type Tags interface {
	FeatureLevel() uint32
	CheckTag(c command.Command, want uint64) error
}

// Env is what the calls of one server share. All of it is safe for concurrent use.
type Env struct {
	Auth *auth.Authority
	// Authenticate checks credentials, and slows those who guess.
	Authenticate func(*request.Context, auth.Credentials) (auth.Identity, error)
	Writer       request.Proposer
	Tags         Tags
	// Audit records a change that is not a command; nil records nothing.
	Audit func(ctx context.Context, action, target string, before, after any, err error)
	// AuditLogin records a login that Authenticate did not decide.
	AuditLogin func(r *request.Context, user string, err error)
}

// Call is one request to an endpoint. It is valid until the handler returns.
type Call struct {
	context.Context
	Request *request.Context
	env     *Env
}

// Enforced reports whether the caller's permissions are checked. They are not if the request needs no login.
func (c *Call) Enforced() bool { return c.Request.NeedsLogin() || c.Request.Rights != nil }

// Admin reports whether the caller may see and use every service and configuration.
func (c *Call) Admin() bool { return !c.Enforced() || c.Administer() == nil }

// Administer is nil if the caller may do administration, and else the refusal.
func (c *Call) Administer() error {
	r := c.Request
	if r.Anonymous.Covers(true) {
		return nil
	}
	if r.Caller.Name == "" {
		return r.Anonymous.Advise(auth.ErrNoCredentials, true)
	}
	return c.env.Auth.Administer(r.Caller)
}

// May reports whether the caller may act on a resource.
func (c *Call) May(action auth.Action, r auth.Resource) bool {
	return !c.Enforced() || c.env.Auth.Authorize(c.Request.Caller, action, r) == nil
}

// MayRead reports whether the caller may read a service.
func (c *Call) MayRead(k registry.ServiceKey) bool { return c.May(auth.Read, auth.Service(k)) }

// Authenticate checks a password. It may wait for its turn; errors are those of auth.
func (c *Call) Authenticate(user, password string) (auth.Identity, error) {
	return c.env.Authenticate(c.Request, auth.Credentials{User: user, Password: password})
}

// Reason is why the caller makes a change; it may be empty.
func (c *Call) Reason() string { return c.Request.Optional("reason", "") }

// Commit proposes a command and waits until this node has applied it.
func (c *Call) Commit(cmd command.Command) (apiv1.Result, error) {
	result, err := c.env.Writer.Propose(c.Context, cmd)
	return apiv1.Result{Index: result.Index, Changed: result.Changed}, err
}

// Audit records an action that did not go through Commit; err is its outcome. before and after
// are written as JSON and must hold no secret.
func (c *Call) Audit(action, target string, before, after any, err error) {
	if c.env.Audit != nil {
		c.env.Audit(c.Context, action, target, before, after, err)
	}
}

// AuditLogin records a login that did not go through Authenticate; err is its outcome.
func (c *Call) AuditLogin(user string, err error) {
	c.env.AuditLogin(c.Request, user, err)
}

// SetETag tells the revision of the item in the answer.
func (c *Call) SetETag(revision uint64) {
	c.Request.Gin.Header("ETag", `"`+strconv.FormatUint(revision, 10)+`"`)
}

// serviceInput is an input that embeds ServiceRef or InstanceRef, and so names one service.
type serviceInput interface {
	ServiceKey() registry.ServiceKey
	validate() error
}

// Without these, a changed signature would skip the permission check in silence.
var _, _ serviceInput = ServiceRef{}, InstanceRef{}

// admit validates the key that an input names and checks the caller's permission for it. It reads
// the decoded input, so it checks exactly what the handler acts on.
func (c *Call) admit(input any, writes bool) error {
	ref, ok := input.(serviceInput)
	if !ok {
		return nil
	}
	if err := ref.validate(); err != nil {
		return err
	}
	action, verb := auth.Read, "read"
	if writes {
		action, verb = auth.Write, "change"
	}
	if key := ref.ServiceKey(); !c.May(action, auth.Service(key)) {
		return Errorf(apiv1.CodeForbidden, "%s may not %s %s: ask an administrator", c.Request.Caller.Name, verb, key)
	}
	return nil
}

package audit

import (
	"cmp"
	"context"
	"net/http"
	"strings"

	"github.com/rollcall-io/rollcall/auth"
	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/httpapi/native/view"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/apiv1"
	"github.com/rollcall-io/rollcall/registry"
	"github.com/rollcall-io/rollcall/registry/account"
	"github.com/rollcall-io/rollcall/registry/command"
)

// Request is what a record says of the request behind a change.
type Request struct {
	Origin registry.Origin
	// Path is that of the route. A query is never recorded: it may hold a password.
	Method, Path string
	Reason       string
}

type requestKey struct{}

// WithRequest returns a context under which changes are recorded.
func WithRequest(ctx context.Context, r Request) context.Context {
	return context.WithValue(ctx, requestKey{}, r)
}

// State reads the values that commands change; what does not exist is nil.
type State interface {
	Service(registry.ServiceKey) *registry.Service
	Instance(registry.InstanceKey) *registry.Instance
	Namespaces() []registry.Namespace
	Switches() registry.Switches
	Accounts() *account.Accounts
}

// Recorder is a request.Proposer that records the commands it passes on, so no route can forget to.
// It is safe for concurrent use.
type Recorder struct {
	Log      *Log
	Next     request.Proposer
	State    State
	Override func(registry.InstanceKey) *registry.Override
	// Quotas may be nil: records of quotas then have no values.
	Quotas func() registry.Quotas
}

// Propose commits c and records it, with its target's value on this node just before and after.
func (w *Recorder) Propose(ctx context.Context, c command.Command) (command.Result, error) {
	req, audited := ctx.Value(requestKey{}).(Request)
	inner := command.Open(c).Command
	if !audited || w.routine(req, inner) {
		return w.Next.Propose(ctx, c)
	}
	s := w.subjectOf(inner)
	record := apiv1.AuditRecord{Action: s.action, Target: s.target, Old: s.value()}
	if set, ok := inner.(command.OverrideSet); ok {
		req.Reason = cmp.Or(req.Reason, set.Override.Reason)
	}
	result, err := w.Next.Propose(ctx, c)
	if _, registers := inner.(command.Register); registers && err == nil && !result.Changed {
		return result, nil // some clients repeat their registration every few seconds
	}
	if _, revokes := inner.(command.TokenRevoke); revokes && record.Old == nil && !result.Changed {
		record.Target = "" // an unknown name may be the secret of a token that is still valid
	}
	if err == nil {
		record.New, record.Index = s.value(), result.Index
	}
	w.finish(req, record, err)
	return result, err
}

// Record records an action that is not a command; err is its outcome.
func (w *Recorder) Record(ctx context.Context, action, target string, before, after any, err error) {
	req, _ := ctx.Value(requestKey{}).(Request)
	w.finish(req, apiv1.AuditRecord{Action: action, Target: target, Old: before, New: after}, err)
}

// routine reports whether an ephemeral instance comes or goes through a route for Nacos clients.
// A fleet does that thousands of times a second; the timeline records it.
func (w *Recorder) routine(req Request, c command.Command) bool {
	if req.Method == http.MethodPut || !strings.HasSuffix(req.Path, "/ns/instance") ||
		strings.Contains(req.Path, "/admin/") {
		return false
	}
	switch c := c.(type) {
	case command.Register:
		return c.Spec.Ephemeral
	case command.Deregister:
		in := w.State.Instance(c.Key)
		return in == nil && c.Kind != registry.KindPersistent || in != nil && in.Ephemeral
	}
	return false
}

func (w *Recorder) finish(req Request, r apiv1.AuditRecord, err error) {
	r.Origin = *view.Origin(new(req.Origin.Clean()))
	r.Request, r.Outcome = req.Method+" "+req.Path, "ok"
	r.User, r.Agent, r.Target, r.Reason = clip(r.User), clip(r.Agent), clip(r.Target), clip(req.Reason)
	if err != nil {
		// The message could repeat a secret value; code and field cannot.
		e := rest.Translate(err)
		r.Outcome, r.Error = "refused", strings.TrimSpace(e.Code+" "+e.Field)
		if auth.Refused(err) {
			r.Error = err.Error() // a fixed text
		}
		if e.Code == apiv1.CodeOutcomeUnknown || e.Code == apiv1.CodeInternal {
			r.Outcome = "unknown"
		}
	}
	w.Log.write(r)
}

// clip bounds a text and copies it, so that a record does not keep a request's body in memory.
func clip(text string) string {
	const limit = 2048
	return strings.Clone(text[:min(len(text), limit)])
}

package audit

import (
	"cmp"
	"context"
	"strings"

	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/httpapi/native/view"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/config/dependents"
	"github.com/rollcall-io/rollcall/internal/config/draft"
	"github.com/rollcall-io/rollcall/internal/observe/note"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/security/auth"
	"github.com/rollcall-io/rollcall/internal/traffic/fallback"
	"github.com/rollcall-io/rollcall/internal/traffic/mirror"
	"github.com/rollcall-io/rollcall/internal/traffic/standing"
)

// Request is what a record says of the request behind a change.
type Request struct {
	Origin registry.Origin
	// Path is that of the route. A query is never recorded: it may hold a password.
	Method, Path string
	Reason       string
	// Policy is that of the route.
	Policy request.Audit
	// Memory, unless nil, reserves what the record of an instance takes.
	Memory interface{ ReserveNow(bytes int) error }
}

// perMetadataPair is the memory that a pair takes in a record's old and new value, and in their JSON.
const perMetadataPair = 192

// grpcRequest stands for method and path in the records of the gRPC port.
const grpcRequest = "gRPC"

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
	Dependents(namespace string) dependents.Outlook
	Switches() registry.Switches
	Accounts() *account.Accounts
	Configs() *config.View
}

// Recorder is a request.Proposer that records the commands it passes on, so no route can forget to.
// All fields are required. It is safe for concurrent use.
type Recorder struct {
	Log       *Log
	Next      request.Proposer
	State     State
	Override  func(registry.InstanceKey) *registry.Override
	Quotas    func() registry.Quotas
	Standing  standing.Source
	Fallbacks fallback.Reader
	Links     mirror.Reader
}

// Propose commits a command of an HTTP request, and records it if the policy of the context's
// Request says so. Without a Request nothing is recorded.
func (w *Recorder) Propose(ctx context.Context, c command.Command) (command.Result, error) {
	req, audited := ctx.Value(requestKey{}).(Request)
	if !audited || !w.records(req.policy(), command.Open(c).Command) {
		return w.Next.Propose(ctx, c)
	}
	return w.commit(ctx, req, c)
}

// ProposeGRPC is Propose for the gRPC port. The record's origin is the one that the context carries
// for the timeline.
func (w *Recorder) ProposeGRPC(ctx context.Context, c command.Command) (command.Result, error) {
	if !w.records(request.AuditExceptRegistrations, command.Open(c).Command) {
		return w.Next.Propose(ctx, c)
	}
	req := Request{Method: grpcRequest}
	if n := note.From(ctx); n != nil {
		req.Origin = n.Origin
	}
	return w.commit(ctx, req, c)
}

// commit proposes c and records it, with its target's value on this node just before and after.
func (w *Recorder) commit(ctx context.Context, req Request, c command.Command) (command.Result, error) {
	inner := command.Open(c).Command
	if write, ok := inner.(config.Write); ok {
		req.Reason = cmp.Or(req.Reason, config.CutReason(write.Reason))
		if write.Draft != 0 {
			req.Reason = write.Reason // which names the author
		}
		return w.commitEach(ctx, req, c, w.configSubjects(write))
	}
	if change, ok := inner.(draft.Change); ok {
		var subjects []subject
		subjects, req.Reason = w.draftSubjects(change, req.Reason)
		return w.commitEach(ctx, req, c, subjects)
	}
	if drain, ok := inner.(command.HostDrain); ok {
		req.Reason = cmp.Or(req.Reason, drain.Reason)
		return w.commitEach(ctx, req, c, w.hostSubjects(drain))
	}
	w.reserve(req, inner)
	s := w.subjectOf(inner)
	record := apiv1.AuditRecord{Action: s.action, Target: s.target, Detail: clip(detailOf(inner)), Old: s.value()}
	switch set := inner.(type) {
	case command.OverrideSet:
		req.Reason = cmp.Or(req.Reason, set.Override.Reason)
	case standing.Change:
		req.Reason = cmp.Or(req.Reason, set.Reason)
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

// reserve counts the metadata of a command's instance, which may be far larger than the request, so that large requests
// give way. It refuses nothing: an instance must be able to leave a node whose memory is used up.
func (w *Recorder) reserve(req Request, c command.Command) {
	key, ofInstance := command.KeyOf(c)
	if !ofInstance || req.Memory == nil {
		return
	}
	if in := w.State.Instance(key); in != nil {
		_ = req.Memory.ReserveNow(perMetadataPair * len(in.Metadata))
	}
}

// commitEach proposes a command with several targets, and writes a record for each.
func (w *Recorder) commitEach(ctx context.Context, req Request, c command.Command, subjects []subject) (command.Result, error) {
	records := make([]apiv1.AuditRecord, len(subjects))
	for i, s := range subjects {
		records[i] = apiv1.AuditRecord{Action: s.action, Target: s.target, Old: s.value()}
	}
	result, err := w.Next.Propose(ctx, c)
	for i, s := range subjects {
		if err == nil {
			records[i].New, records[i].Index = s.value(), result.Index
		}
		if value, is := records[i].New.(configValue); is && value.RolledBackTo != 0 && s.action != "config.trim" {
			records[i].Detail = "rollback" // a search does not look into the values
		}
		records[i] = completed(req, records[i], err)
	}
	w.Log.write(records...)
	return result, err
}

// Record records an action that is not a command; err is its outcome.
func (w *Recorder) Record(ctx context.Context, action, target string, before, after any, err error) {
	req, _ := ctx.Value(requestKey{}).(Request)
	w.finish(req, apiv1.AuditRecord{Action: action, Target: target, Old: before, New: after}, err)
}

func (w *Recorder) finish(req Request, r apiv1.AuditRecord, err error) {
	w.Log.write(completed(req, r, err))
}

// completed adds the origin and the outcome to a record.
func completed(req Request, r apiv1.AuditRecord, err error) apiv1.AuditRecord {
	r.Origin = *view.Origin(new(req.Origin.Clean()))
	r.Request, r.Outcome = strings.TrimSpace(req.Method+" "+req.Path), "ok"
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
	return r
}

// clip bounds a text and copies it, so that a record does not keep a request's body in memory.
func clip(text string) string {
	const limit = 2048
	return strings.Clone(text[:min(len(text), limit)])
}

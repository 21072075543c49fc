package tracing

import (
	"context"
	"net/http"
	"reflect"
	"time"

	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/codes"
	"go.opentelemetry.io/otel/propagation"
	"go.opentelemetry.io/otel/trace"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

const (
	parentHeader = "traceparent"
	raftIndex    = attribute.Key("rollcall.raft.index")
)

var w3c propagation.TraceContext

// Request starts the span of an HTTP request, below the caller's if it names one. Serve the returned request and
// then call end. The span holds the route, never the URL, which may hold a password.
func (t *Tracer) Request(r *http.Request, route string) (traced *http.Request, end func(status int)) {
	ctx := w3c.Extract(r.Context(), propagation.HeaderCarrier(r.Header))
	ctx, span := t.spans.Start(ctx, r.Method+" "+route, trace.WithSpanKind(trace.SpanKindServer),
		trace.WithAttributes(attribute.String("http.request.method", r.Method), attribute.String("http.route", route)))
	return r.WithContext(ctx), func(status int) {
		span.SetAttributes(attribute.Int("http.response.status_code", status))
		if status >= http.StatusInternalServerError {
			span.SetStatus(codes.Error, "")
		}
		span.End()
	}
}

// ProposeFunc commits a command.
type ProposeFunc func(context.Context, command.Command) (command.Result, error)

// Propose calls propose within a span. A nil Tracer only calls it.
func (t *Tracer) Propose(ctx context.Context, cmd command.Command, propose ProposeFunc) (command.Result, error) {
	if t == nil || cmd == nil {
		return propose(ctx, cmd)
	}
	ctx, span := t.spans.Start(ctx, "raft.propose")
	defer span.End()
	result, err := propose(ctx, cmd)
	if span.IsRecording() {
		span.SetAttributes(raftIndex.Int64(int64(result.Index)),
			attribute.String("rollcall.command", reflect.TypeOf(command.Open(cmd).Command).Name()))
		if err != nil {
			span.SetStatus(codes.Error, err.Error())
		}
	}
	return result, err
}

// Parent is the W3C traceparent of the sampled span in ctx. Without one it is empty and allocates nothing.
func Parent(ctx context.Context) string {
	if !trace.SpanContextFromContext(ctx).IsSampled() {
		return ""
	}
	carrier := propagation.MapCarrier{}
	w3c.Inject(ctx, carrier)
	return carrier[parentHeader]
}

// Now is the time for a Commit. A nil Tracer reads no clock.
func (t *Tracer) Now() time.Time {
	if t == nil {
		return time.Time{}
	}
	return time.Now()
}

// Commit is what the leader did with a command.
type Commit struct {
	// Began is when the leader took the command, Applied when it had the outcome, and Visible when the members in
	// contact had applied it.
	Began, Applied, Visible time.Time
	Index                   uint64
	Fault                   *registry.Error
}

// Commit records the leader's spans below a result of Parent. It ignores an empty or malformed parent.
func (t *Tracer) Commit(parent string, c Commit) {
	if parent == "" {
		return
	}
	ctx := w3c.Extract(context.Background(), propagation.MapCarrier{parentHeader: parent})
	if !trace.SpanContextFromContext(ctx).IsValid() {
		return
	}
	_, commit := t.spans.Start(ctx, "raft.commit", trace.WithTimestamp(c.Began))
	defer commit.End(trace.WithTimestamp(c.Applied))
	if c.Fault != nil {
		commit.SetStatus(codes.Error, c.Fault.Error())
		return
	}
	commit.SetAttributes(raftIndex.Int64(int64(c.Index)))
	_, visible := t.spans.Start(ctx, "raft.await_members", trace.WithTimestamp(c.Applied))
	visible.End(trace.WithTimestamp(c.Visible))
}

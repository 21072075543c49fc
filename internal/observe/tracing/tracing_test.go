package tracing

import (
	"context"
	"errors"
	"io"
	"math"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/hashicorp/go-hclog"
	"go.opentelemetry.io/otel/codes"
	sdk "go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/sdk/trace/tracetest"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

const sampled = "00-0102030405060708090a0b0c0d0e0f10-0102030405060708-01"

func TestSettings_NameTheBadValue(t *testing.T) {
	for want, s := range map[string]Settings{
		`--trace-endpoint "collector:4318"`:   {Endpoint: "collector:4318"},
		`--trace-endpoint "grpc://c"`:         {Endpoint: "grpc://c"},
		`--trace-endpoint "http://[c"`:        {Endpoint: "http://[c"},
		`--trace-endpoint "http://u:xxxxx@c"`: {Endpoint: "http://u:secret@c"},
		"--trace-sample 1.5":                  {Sample: 1.5},
		"--trace-sample NaN":                  {Sample: math.NaN()},
	} {
		if err := s.Validate(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}

func TestOff_AllocatesNothing(t *testing.T) {
	off, err := New(DefaultSettings(), "n1", "", nil)
	if off != nil || err != nil {
		t.Fatalf("the default is %v, %v", off, err)
	}
	ctx, cmd := t.Context(), command.Command(command.Register{})
	propose := func(ctx context.Context, _ command.Command) (command.Result, error) {
		if parent := Parent(ctx); parent != "" {
			t.Errorf("parent %q", parent)
		}
		return command.Result{}, nil
	}
	if n := testing.AllocsPerRun(10000, func() { _, _ = off.Propose(ctx, cmd, propose) }); n != 0 {
		t.Errorf("%v allocations a write", n)
	}
}

func recording() (*Tracer, *tracetest.SpanRecorder) {
	spans := tracetest.NewSpanRecorder()
	return &Tracer{spans: sdk.NewTracerProvider(sdk.WithSpanProcessor(spans)).Tracer("")}, spans
}

func TestFailedWrite_MarksEverySpan(t *testing.T) {
	tracer, spans := recording()
	r, end := tracer.Request(httptest.NewRequest("POST", "/", nil), "/")
	refuse := func(ctx context.Context, _ command.Command) (command.Result, error) {
		tracer.Commit(Parent(ctx), Commit{Fault: registry.ErrDiskFull})
		return command.Result{}, registry.ErrDiskFull
	}
	_, err := tracer.Propose(r.Context(), command.Register{}, refuse)
	end(http.StatusServiceUnavailable)
	if err == nil || len(spans.Ended()) != 3 {
		t.Fatalf("error %v and %d spans, want an error and 3", err, len(spans.Ended()))
	}
	for _, span := range spans.Ended() {
		if span.Status().Code != codes.Error {
			t.Errorf("%s has status %v", span.Name(), span.Status())
		}
	}
}

func TestCommit_IgnoresParentsThatAreNotSampled(t *testing.T) {
	tracer, spans := recording()
	for _, parent := range []string{"", "nonsense", strings.TrimSuffix(sampled, "1") + "0"} {
		if tracer.Commit(parent, Commit{}); len(spans.Ended()) != 0 {
			t.Fatalf("parent %q made spans", parent)
		}
	}
}

func TestHungCollector_BlocksNeitherWritesNorClose(t *testing.T) {
	t.Setenv("OTEL_EXPORTER_OTLP_TIMEOUT", "3600000")
	t.Setenv("OTEL_BSP_EXPORT_TIMEOUT", "3600000")
	collector := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body)
		<-t.Context().Done()
	}))
	t.Cleanup(collector.Close)
	var log strings.Builder
	tracer, err := New(Settings{Endpoint: collector.URL}, "n1", "", hclog.New(&hclog.LoggerOptions{Output: &log}))
	if err != nil {
		t.Fatal(err)
	}
	for range sdk.DefaultMaxQueueSize { // two spans each
		tracer.Commit(sampled, Commit{})
	}
	if err := tracer.Close(); err != nil || strings.Count(log.String(), "spans are dropped") != 1 {
		t.Errorf("Close: %v; want one warning in:\n%s", err, &log)
	}
}

func TestExport_IsProtobufWhateverTheVariablesSay(t *testing.T) {
	t.Setenv("OTEL_EXPORTER_OTLP_PROTOCOL", "http/json")
	got := make(chan string, 1)
	collector := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		got <- r.Header.Get("Content-Type")
	}))
	t.Cleanup(collector.Close)
	tracer, err := New(Settings{Endpoint: collector.URL}, "n1", "", hclog.NewNullLogger())
	if err != nil {
		t.Fatal(err)
	}
	tracer.Commit(sampled, Commit{})
	if err := errors.Join(tracer.provider.ForceFlush(t.Context()), tracer.Close()); err != nil {
		t.Fatal(err)
	}
	if kind := <-got; kind != "application/x-protobuf" {
		t.Errorf("sent %s", kind)
	}
}

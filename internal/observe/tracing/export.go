// Package tracing records OpenTelemetry spans of requests and writes, and exports them by OTLP over HTTP.
// A nil *Tracer means that tracing is off. docs/tracing.md lists the spans.
package tracing

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/url"
	"os"
	"time"

	"github.com/hashicorp/go-hclog"
	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/exporters/otlp/otlptrace/otlptracehttp"
	"go.opentelemetry.io/otel/sdk/resource"
	sdk "go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/trace"
)

// flushTime bounds how long Close waits for the collector.
const flushTime = time.Second

// Settings are the --trace flags.
type Settings struct {
	// Endpoint is the collector's URL; without a path, /v1/traces is added. Empty turns tracing off.
	Endpoint string
	// Sample is the share, 0 to 1, of new traces to record. A caller's traceparent header decides for its request.
	Sample float64
}

// DefaultSettings leave tracing off.
func DefaultSettings() Settings { return Settings{Sample: 0.01} }

// Validate names every bad flag with its value.
func (s Settings) Validate() error {
	var bad []error
	if s.Endpoint != "" {
		_, err := s.url()
		bad = append(bad, err)
	}
	if !(s.Sample >= 0 && s.Sample <= 1) { // also NaN
		bad = append(bad, fmt.Errorf("--trace-sample %v: must be from 0 to 1", s.Sample))
	}
	return errors.Join(bad...)
}

func (s Settings) url() (string, error) {
	u, err := url.Parse(s.Endpoint)
	switch {
	case err == nil && u.User != nil:
		return "", fmt.Errorf("--trace-endpoint %q: put credentials into OTEL_EXPORTER_OTLP_HEADERS", u.Redacted())
	case err != nil, u.Scheme != "http" && u.Scheme != "https", u.Host == "", u.RawQuery != "":
		return "", fmt.Errorf("--trace-endpoint %q: must be a URL like http://collector:4318", s.Endpoint)
	case u.Path == "" || u.Path == "/":
		u.Path = "/v1/traces"
	}
	return u.String(), nil
}

// Tracer records the spans of one node. Its methods are safe for concurrent use, and only Close waits for the
// collector: spans that do not fit into the queue are dropped.
type Tracer struct {
	spans    trace.Tracer
	provider *sdk.TracerProvider
	abort    context.CancelFunc
}

// New starts the goroutine that exports; Close ends it. Without an endpoint it returns nil.
// An empty node is replaced by the host name.
func New(s Settings, node, version string, log hclog.Logger) (*Tracer, error) {
	if s.Endpoint == "" {
		return nil, nil
	}
	endpoint, err := s.url()
	if err != nil {
		return nil, err
	}
	otlp, err := otlptracehttp.New(context.Background(), otlptracehttp.WithEndpointURL(endpoint),
		otlptracehttp.WithEncoding(otlptracehttp.EncodingProtobuf)) // a variable meant for the applications must not change it
	if err != nil {
		return nil, fmt.Errorf("export traces: %w", err)
	}
	host, _ := os.Hostname() // a node without any name is still traced
	self, err := resource.New(context.Background(), resource.WithAttributes(
		attribute.String("service.name", "rollcall"),
		attribute.String("service.instance.id", cmp.Or(node, host)),
		attribute.String("service.version", version),
	), resource.WithFromEnv())
	if err != nil {
		return nil, fmt.Errorf("OTEL_RESOURCE_ATTRIBUTES: %w", err)
	}
	aborted, abort := context.WithCancel(context.Background())
	provider := sdk.NewTracerProvider(sdk.WithResource(self),
		sdk.WithBatcher(&exporter{SpanExporter: otlp, aborted: aborted, log: log}),
		sdk.WithSampler(sdk.ParentBased(sdk.TraceIDRatioBased(s.Sample))))
	return &Tracer{spans: provider.Tracer("rollcall"), provider: provider, abort: abort}, nil
}

// Close exports the queued spans, for a second at most. It accepts a nil Tracer.
func (t *Tracer) Close() error {
	if t == nil {
		return nil
	}
	defer t.abort()
	// A deadline on Shutdown would leave its goroutine running, so the exports are cancelled instead.
	defer time.AfterFunc(flushTime, t.abort).Stop()
	return t.provider.Shutdown(context.Background())
}

// exporter makes exports cancellable and logs an outage of the collector once. The SDK never calls it concurrently.
type exporter struct {
	sdk.SpanExporter
	aborted context.Context
	log     hclog.Logger
	failing bool
}

// ExportSpans returns no error, which the SDK would print past the node's logger.
func (e *exporter) ExportSpans(ctx context.Context, spans []sdk.ReadOnlySpan) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(e.aborted, cancel)()
	err := e.SpanExporter.ExportSpans(ctx, spans)
	switch {
	case err != nil && !e.failing:
		e.log.Warn("spans are dropped until the collector takes them (--trace-endpoint)", "err", err)
	case err == nil && e.failing:
		e.log.Info("the collector takes spans again")
	}
	e.failing = err != nil
	return nil
}

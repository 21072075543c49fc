package wire

import (
	"context"
	"os"
	"runtime/debug"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/mem"
	"google.golang.org/grpc/status"

	"github.com/hashicorp/go-hclog"

	"github.com/rollcall-io/rollcall/internal/grpcapi/payload"
	"github.com/rollcall-io/rollcall/internal/grpcapi/transport"
	"github.com/rollcall-io/rollcall/internal/protocol/proxyhint"
)

func TestBuiltFor_IsTheVersionInGoMod(t *testing.T) {
	text, err := os.ReadFile("../../../../go.mod")
	if err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(strings.ReplaceAll(string(text), "\r", ""), "\t"+grpcModule+" "+builtFor+"\n") {
		t.Errorf("go.mod does not require %s %s; see \"Dependency updates\" in docs/releasing.md", grpcModule, builtFor)
	}
}

// The bubble fails the test if a goroutine stays.
func TestCheck_PassesWithoutWaitingOrLeavingAGoroutine(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		start := time.Now()
		if err := Check(transport.NewServer(transport.ServerOptions{Hints: new(proxyhint.Recent).Log("gRPC", hclog.NewNullLogger())})); err != nil || time.Since(start) > 0 {
			t.Errorf("after %s: %v", time.Since(start), err)
		}
	})
}

// These are transport streams as another grpc-go might have them.
type (
	onlyPublic   struct{ grpc.ServerTransportStream }
	withoutWrite struct {
		grpc.ServerTransportStream
		rawStream
	}
	otherWrite struct{ withoutWrite }
	otherRead  struct{ withoutWrite }
	silentRead struct {
		withoutWrite
		ctx context.Context
	}
	panickyRead struct{ withoutWrite }
)

func (otherWrite) Write(mem.BufferSlice) error { return nil }

func (s otherRead) ReadMessageHeader(b []byte) error {
	return s.rawStream.ReadMessageHeader(b[:min(len(b), 5)])
}

func (s silentRead) ReadMessageHeader([]byte) error {
	<-s.ctx.Done()
	return status.FromContextError(s.ctx.Err()).Err()
}

func (panickyRead) ReadMessageHeader([]byte) error { panic("not a header") }

type streamIn struct {
	grpc.ServerStream
	ctx context.Context
}

func (s streamIn) Context() context.Context { return s.ctx }

func TestCheck_RefusesAnotherGRPCAndNamesTheVersions(t *testing.T) {
	type stream = grpc.ServerTransportStream
	for name, c := range map[string]struct {
		change func(context.Context, withoutWrite) stream
		cause  string
	}{
		"no private methods": {func(_ context.Context, s withoutWrite) stream { return onlyPublic{s} }, "does not support"},
		"no Write":           {func(_ context.Context, s withoutWrite) stream { return s }, "no Write method"},
		"another Write":      {func(_ context.Context, s withoutWrite) stream { return otherWrite{s} }, "no Write method"},
		"a shorter read":     {func(_ context.Context, s withoutWrite) stream { return otherRead{s} }, "payload"},
		"a read that hangs":  {func(ctx context.Context, s withoutWrite) stream { return silentRead{s, ctx} }, "DeadlineExceeded"},
		"a read that panics": {func(_ context.Context, s withoutWrite) stream { return panickyRead{s} }, "not a header"},
	} {
		synctest.Test(t, func(t *testing.T) {
			err := Check(grpc.NewServer(grpc.ForceServerCodecV2(payload.Codec{}),
				grpc.StreamInterceptor(func(srv any, ss grpc.ServerStream, _ *grpc.StreamServerInfo, handle grpc.StreamHandler) error {
					ctx := ss.Context()
					actual := grpc.ServerTransportStreamFromContext(ctx)
					changed := c.change(ctx, withoutWrite{actual, actual.(rawStream)})
					return handle(srv, streamIn{ss, grpc.NewContextWithServerTransportStream(ctx, changed)})
				})))
			for _, want := range []string{c.cause, "links " + grpcModule + " v" + grpc.Version, "built for " + builtFor, "replace " + grpcModule} {
				if err == nil || !strings.Contains(err.Error(), want) {
					t.Errorf("%s: %v; want %q in the error", name, err, want)
				}
			}
		})
	}
}

func TestLinkedVersion(t *testing.T) {
	other := &debug.Module{Path: grpcModule + "/examples", Version: "v0.1.0"}
	for want, info := range map[string]*debug.BuildInfo{
		"v" + grpc.Version: nil,
		"v1.99.0":          {Deps: []*debug.Module{other, {Path: grpcModule, Version: "v1.99.0"}}},
		"v1.99.0 (replaced by example.test/fork v1.2.3)": {Deps: []*debug.Module{
			{Path: grpcModule, Version: "v1.99.0", Replace: &debug.Module{Path: "example.test/fork", Version: "v1.2.3"}}}},
	} {
		if got := linkedVersion(info); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

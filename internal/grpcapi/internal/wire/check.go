package wire

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"runtime/debug"
	"sync"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/status"
	"google.golang.org/grpc/test/bufconn"

	"github.com/rollcall-io/rollcall/internal/grpcapi/payload"
	"github.com/rollcall-io/rollcall/internal/limits/inflight"
)

const (
	grpcModule = "google.golang.org/grpc"
	// builtFor is the version of grpcModule in go.mod.
	builtFor = "v1.86.0"
	// checkTimeout only ends a call that hangs. It is long, so that a stalled machine does not fail the check.
	checkTimeout = time.Minute
)

// echoed is the status with which the call of Check ends.
var echoed = status.New(codes.Aborted, "echoed")

// Check makes one call in memory that uses every private method of grpc-go that this package needs. A program
// that embeds a node chooses its own grpc-go, and the compiler does not notice when those methods change.
//
// The server must be new and use payload.Codec; Check stops it. The error names both versions.
func Check(server *grpc.Server) error {
	listener := bufconn.Listen(4 * Small)
	Register(server, echo{NewPeer(inflight.NewPort(nil).Connect(""))}, Limits{Message: window, Unzipped: window})
	var serving sync.WaitGroup
	serving.Go(func() { _ = server.Serve(listener) }) // if that fails, so does the call
	err := callEcho(listener)
	server.Stop()
	serving.Wait()
	if err == nil {
		return nil
	}
	info, _ := debug.ReadBuildInfo()
	return fmt.Errorf("this program links %[1]s %[2]s, but rollcall is built for %[3]s and uses its private methods. A test call failed: %[4]w. "+
		"Build with `replace %[1]s => %[1]s %[3]s` in go.mod, use a release of rollcall that fits %[2]s, or turn the gRPC port off with --grpc-addr off",
		grpcModule, linkedVersion(info), builtFor, err)
}

// linkedVersion is the version of grpcModule in a build. Without information it is the one that grpc-go states.
func linkedVersion(info *debug.BuildInfo) string {
	if info != nil {
		for _, m := range info.Deps {
			switch {
			case m.Path != grpcModule:
			case m.Replace != nil:
				return fmt.Sprintf("%s (replaced by %s %s)", m.Version, m.Replace.Path, m.Replace.Version)
			default:
				return m.Version
			}
		}
	}
	return "v" + grpc.Version
}

// callEcho sends a message that is read in several parts, and expects it back and then the status echoed.
func callEcho(listener *bufconn.Listener) error {
	ctx, cancel := context.WithTimeout(context.Background(), checkTimeout)
	defer cancel()
	client, err := grpc.NewClient("passthrough:///check", grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithConnectParams(grpc.ConnectParams{MinConnectTimeout: checkTimeout}),
		grpc.WithContextDialer(func(ctx context.Context, _ string) (net.Conn, error) { return listener.DialContext(ctx) }))
	if err != nil {
		return err
	}
	defer client.Close()
	stream, err := client.NewStream(ctx, &grpc.StreamDesc{ServerStreams: true, ClientStreams: true}, payload.MethodStream,
		grpc.ForceCodecV2(payload.Codec{}), grpc.WaitForReady(true))
	if err != nil {
		return err
	}
	sent, got := &payload.Payload{Type: "Check", Body: bytes.Repeat([]byte("0123456789"), Small/8)}, new(payload.Payload)
	if err := errors.Join(stream.SendMsg(sent), stream.CloseSend()); err != nil && !errors.Is(err, io.EOF) { // RecvMsg explains an EOF
		return err
	}
	if err := stream.RecvMsg(got); err != nil {
		return err
	}
	if got.Type != sent.Type || !bytes.Equal(got.Body, sent.Body) {
		return errors.New("the message came back changed")
	}
	if err := stream.RecvMsg(got); !errors.Is(err, echoed.Err()) {
		return fmt.Errorf("the stream did not end with the status that was written: %v", err)
	}
	return nil
}

// echo is the Handler of Check.
type echo struct{ peer *Peer }

func (e echo) Peer(context.Context) *Peer                        { return e.peer }
func (echo) CheckSize(string, int) error                         { return nil }
func (echo) Respond(_ context.Context, c *Call) *payload.Payload { return c.In }

// Stream sends the only message back with gzip.
func (e echo) Stream(s *Stream) (err error) {
	defer func() {
		if fault := recover(); fault != nil { // Write may come to need its last argument, which is nil
			err = fmt.Errorf("panic: %v", fault)
		}
	}()
	p, err := s.Recv()
	if err != nil {
		return err
	}
	if _, err := s.Recv(); !errors.Is(err, io.EOF) {
		return fmt.Errorf("the end of the stream was read as: %v", err)
	}
	if !s.UseGzip() {
		return errors.New("the stream has no Write method that can send gzip")
	}
	loan := e.peer.Loan()
	if err := s.SendLent(p.Gzipped(nil), &loan); err != nil {
		return err
	}
	return s.in.raw.WriteStatus(echoed)
}

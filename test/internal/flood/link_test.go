package flood

import (
	"bytes"
	"context"
	"fmt"
	"net"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	"github.com/rollcall-io/rollcall/internal/grpcapi/payload"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/internal/testkit/nodes"
)

// link is one gRPC connection that is set up. Unlike grpcclient.Client it fails no test, copies no
// body, and reads no push by itself.
type link struct {
	conn    *grpc.ClientConn
	stream  payload.Stream
	headers map[string]string
}

// dialer opens the TCP connection of a link.
type dialer func(ctx context.Context, address string) (net.Conn, error)

// openLink returns a link whose stream ends with ctx.
func openLink(ctx context.Context, n *nodes.Node, token string, dial dialer) (_ *link, err error) {
	const window = 64 << 10 // fixed, so that what is not read stays on the node
	l := &link{headers: map[string]string{"accessToken": token}}
	l.conn, err = grpc.NewClient("passthrough:///"+n.GRPC, grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithContextDialer(dial), grpc.WithStaticStreamWindowSize(window),
		grpc.WithDefaultCallOptions(grpc.ForceCodecV2(payload.Codec{}), grpc.MaxCallRecvMsgSize(16<<20)))
	if err != nil {
		return nil, err
	}
	if l.stream, err = (payload.Client{Conn: l.conn}).Stream(ctx); err == nil {
		err = l.stream.Send(&payload.Payload{Type: "ConnectionSetupRequest", Body: []byte(grpcclient.JavaSetup)})
	}
	if err != nil {
		l.close()
		return nil, err
	}
	return l, nil
}

func (l *link) close() { _ = l.conn.Close() } // fails only the second time

// message is a request whose body many connections may share.
type message struct {
	kind string
	body []byte
}

func messagef(kind, format string, args ...any) message {
	return message{kind, fmt.Appendf(nil, format, args...)}
}

func (l *link) payload(m message) *payload.Payload {
	return &payload.Payload{Type: m.kind, Headers: l.headers, More: [][]byte{m.body}}
}

// refusal is a response with an error code.
type refusal struct{ body []byte }

func (r refusal) Error() string { return fmt.Sprintf("%.250s", r.body) }

// call returns the body of a successful response. The error is a refusal or one of gRPC.
func (l *link) call(ctx context.Context, m message) ([]byte, error) {
	response, err := payload.Client{Conn: l.conn}.Request(ctx, l.payload(m))
	if err != nil {
		return nil, err
	}
	if !bytes.Contains(response.Body, []byte(`"resultCode":200`)) {
		return nil, refusal{response.Body}
	}
	return response.Body, nil
}

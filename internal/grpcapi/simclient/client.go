// Package simclient is a minimal client of the gRPC port, for load and fault tests. It behaves
// on the wire like a Nacos SDK but never retries or reconnects, so its caller sees every failure.
//
// Each Client runs one goroutine that reads and acknowledges pushes; Close waits for it.
package simclient

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"

	"github.com/rollcall-io/rollcall/internal/grpcapi/internal/configmsg"
	"github.com/rollcall-io/rollcall/internal/grpcapi/message"
	"github.com/rollcall-io/rollcall/internal/grpcapi/payload"
	"github.com/rollcall-io/rollcall/internal/grpcapi/transport"
	"github.com/rollcall-io/rollcall/internal/system/sockets"
)

// bufferSize keeps thousands of clients in one process small.
const bufferSize = 4 << 10

// Instance is an instance as it is published and listed.
type Instance struct {
	IP       string            `json:"ip"`
	Port     int               `json:"port"`
	Metadata map[string]string `json:"metadata"`
}

// Options configure a Client.
type Options struct {
	// Addr is the node's gRPC address, host:port.
	Addr string
	// TLS secures the connection; nil means plain text.
	TLS *tls.Config
	// Token is sent with each call unless it is empty.
	Token string
	// Timeout bounds the handshake and each call.
	Timeout time.Duration
	// Pushed, unless nil, is called with each pushed list by the client's goroutine.
	Pushed func(hosts []Instance)
	// ConfigChanged, unless nil, makes it a configuration client. The client's goroutine calls it with each notification.
	ConfigChanged func(dataID string)
}

// Client is one connection. Its methods are safe for concurrent use.
type Client struct {
	opts Options
	conn *grpc.ClientConn
	done chan struct{}
	move chan struct{} // holds one
}

type object = map[string]any

// reply holds what the client reads of answers and pushes.
type reply struct {
	ResultCode, ErrorCode int
	Message, RequestID    string
	ServiceInfo           struct{ Hosts []Instance }
	DataID                string
	ChangedConfigs        []struct{}
}

// Dial connects and sets the connection up. It fails when the node is down or turns clients
// away. The stream ends with ctx.
func Dial(ctx context.Context, o Options) (*Client, error) {
	security := insecure.NewCredentials()
	if o.TLS != nil {
		security = credentials.NewTLS(o.TLS)
	}
	options := []grpc.DialOption{grpc.WithTransportCredentials(security),
		grpc.WithNoProxy(), grpc.WithReadBufferSize(bufferSize), grpc.WithWriteBufferSize(bufferSize),
		grpc.WithDefaultCallOptions(grpc.ForceCodecV2(payload.Codec{}), grpc.MaxCallRecvMsgSize(transport.MaxMessage))}
	if o.ConfigChanged != nil { // fixed windows, as in the Go SDK, save a ping for each response
		options = append(options, grpc.WithStaticStreamWindowSize(transport.MaxMessage), grpc.WithStaticConnWindowSize(transport.MaxMessage))
	}
	if network := sockets.Substitute(); network != nil {
		options = append(options, grpc.WithContextDialer(network.Dial))
	}
	conn, err := grpc.NewClient("passthrough:///"+o.Addr, options...)
	if err != nil {
		return nil, fmt.Errorf("connect to %s: %w", o.Addr, err)
	}
	c := &Client{opts: o, conn: conn, done: make(chan struct{}), move: make(chan struct{}, 1)}
	stream, err := c.setUp(ctx)
	if err != nil {
		return nil, errors.Join(err, conn.Close())
	}
	go c.receive(stream)
	return c, nil
}

func (c *Client) setUp(ctx context.Context) (payload.Stream, error) {
	if _, err := c.call(ctx, message.TypeServerCheck, object{}); err != nil {
		return nil, err
	}
	module := "naming"
	if c.opts.ConfigChanged != nil {
		module = "config"
	}
	stream, err := payload.Client{Conn: c.conn}.Stream(ctx)
	if err == nil {
		err = stream.Send(encode(message.TypeConnectionSetup, object{"clientVersion": "rollcall-bench", "labels": object{"source": "sdk", "module": module}}))
	}
	if err != nil {
		return nil, fmt.Errorf("open the stream to %s: %w", c.opts.Addr, err)
	}
	return stream, nil
}

func (c *Client) receive(stream payload.Stream) {
	defer close(c.done)
	for {
		var push reply
		p, err := stream.Recv()
		if err != nil || json.Unmarshal(p.Body, &push) != nil {
			return
		}
		if push.ServiceInfo.Hosts != nil && c.opts.Pushed != nil {
			c.opts.Pushed(push.ServiceInfo.Hosts)
		}
		if p.Type == configmsg.TypeNotify && c.opts.ConfigChanged != nil {
			c.opts.ConfigChanged(push.DataID)
		}
		if p.Type == message.TypeConnectReset && len(c.move) == 0 {
			c.move <- struct{}{}
		}
		ack := object{"requestId": push.RequestID, "resultCode": message.CodeSuccess}
		if stream.Send(encode(strings.TrimSuffix(p.Type, "Request")+"Response", ack)) != nil {
			return
		}
	}
}

// Publish makes instances all that the connection publishes in a service of the default group;
// none withdraws it. After an error the change may still take effect.
func (c *Client) Publish(ctx context.Context, service string, instances ...Instance) error {
	_, err := c.call(ctx, message.TypeBatchInstance,
		object{"serviceName": service, "type": message.BatchRegister, "instances": instances})
	return err
}

// Subscribe asks for pushes of a service and returns its present list.
func (c *Client) Subscribe(ctx context.Context, service string) ([]Instance, error) {
	r, err := c.call(ctx, message.TypeSubscribe, about(service, object{"subscribe": true, "clusters": ""}))
	return r.ServiceInfo.Hosts, err
}

// HealthCheck is the call that an idle SDK makes every five seconds.
func (c *Client) HealthCheck(ctx context.Context) error {
	_, err := c.call(ctx, message.TypeHealthCheck, object{})
	return err
}

// AskedToMove receives a value when the node asks the client to reconnect. That is up to the caller.
func (c *Client) AskedToMove() <-chan struct{} { return c.move }

// Done is closed when the stream has ended.
func (c *Client) Done() <-chan struct{} { return c.done }

// Close drops the connection as a killed process would. It may be called more than once.
func (c *Client) Close() {
	_ = c.conn.Close() // fails only when it is closed already
	<-c.done
}

func (c *Client) request(ctx context.Context, request *payload.Payload) (*payload.Payload, error) {
	ctx, cancel := context.WithTimeout(ctx, c.opts.Timeout)
	defer cancel()
	if c.opts.Token != "" {
		request.Headers = map[string]string{"accessToken": c.opts.Token}
	}
	return payload.Client{Conn: c.conn}.Request(ctx, request)
}

func (c *Client) call(ctx context.Context, kind string, body object) (r reply, err error) {
	answer, err := c.request(ctx, encode(kind, body))
	if err == nil {
		err = json.Unmarshal(answer.Body, &r)
	}
	switch {
	case err != nil:
		return r, fmt.Errorf("%s to %s: %w", kind, c.opts.Addr, err)
	case r.ResultCode != message.CodeSuccess:
		return r, fmt.Errorf("%s to %s: error %d: %s", kind, c.opts.Addr, r.ErrorCode, r.Message)
	}
	return r, nil
}

func encode(kind string, body object) *payload.Payload {
	text, _ := json.Marshal(body) // strings, integers and booleans cannot fail
	return &payload.Payload{Type: kind, Body: text}
}

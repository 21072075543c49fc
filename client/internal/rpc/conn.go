// Package rpc is one connection of the Nacos 2 gRPC protocol: handshake, calls and pushes.
// It never reconnects, because the server ties all state to the connection; package session does.
package rpc

import (
	"cmp"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"strings"
	"sync"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/peer"

	"github.com/rollcall-io/rollcall/client/internal/backoff"
	"github.com/rollcall-io/rollcall/client/internal/naming"
	"github.com/rollcall-io/rollcall/internal/system/sockets"
)

const (
	// maxAnswer bounds a received message, in bytes: far above a list of 20,000 instances.
	maxAnswer = 64 << 20
	// setupPoll is between two checks whether a server has processed the setup.
	setupPoll = 20 * time.Millisecond
)

var errReset = errors.New("the server asked for a new connection")

// Credentials authenticate calls; see nacosapi.API.
type Credentials interface {
	Authorized(ctx context.Context, send func(token string) error) error
	Signature(service string) map[string]string
	ConfigSignature(tenant, group string) map[string]string
}

// Options configure connections. All fields but TLS, App, Module and Dial are required.
type Options struct {
	Namespace, App, Version string
	Module                  string                       // what the connection is for; "naming" when empty
	Addr                    func(hostPort string) string // maps a server's HTTP address to its gRPC address
	TLS                     *tls.Config                  // for https servers
	Timeout                 time.Duration                // of the handshake and of each request
	Credentials             Credentials
	Count                   func(op, code string)
	Pushed                  func(name naming.ServiceName, stamp int64) // must not block
	// Dial has the form SESSION.NUMBER. It tells nodes which connections of a session this one replaces.
	Dial string
	// WhenHeld, unless nil, calls done when the list of a push is in place. It must not block.
	WhenHeld func(name naming.ServiceName, stamp int64, done func())
}

// Conn is an established connection. It is safe for concurrent use.
type Conn struct {
	Server     string // the server's HTTP base URL
	Rollcall   bool   // the server is a rollcall node
	Persistent bool   // the server takes persistent instances over gRPC

	opts     Options
	addr, ip string
	channel  *grpc.ClientConn
	receiver sync.WaitGroup
	usable   context.Context
	retire   context.CancelCauseFunc

	configChanged chan struct{}
}

// Dial connects to the gRPC port of a server, given by its HTTP base URL. It blocks until the server
// accepts calls, for Options.Timeout at most. ctx bounds the handshake only.
func Dial(ctx context.Context, server string, o Options) (*Conn, error) {
	scheme, hostPort, _ := strings.Cut(server, "://")
	security := insecure.NewCredentials()
	if scheme == "https" {
		security = credentials.NewTLS(o.TLS)
	}
	addr := o.Addr(hostPort)
	options := []grpc.DialOption{grpc.WithTransportCredentials(security), grpc.WithNoProxy(),
		grpc.WithDefaultCallOptions(grpc.ForceCodec(codec{}), grpc.MaxCallRecvMsgSize(maxAnswer))}
	if network := sockets.Substitute(); network != nil { // otherwise gRPC's own dialer, with its keepalive
		options = append(options, grpc.WithContextDialer(network.Dial))
	}
	channel, err := grpc.NewClient("passthrough:///"+addr, options...)
	if err != nil {
		return nil, err
	}
	c := &Conn{Server: server, opts: o, addr: addr, channel: channel, configChanged: make(chan struct{}, 1)}
	c.usable, c.retire = context.WithCancelCause(context.Background())
	ctx, cancel := context.WithTimeout(ctx, o.Timeout)
	defer cancel()
	defer context.AfterFunc(ctx, func() { _ = channel.Close() })() // the stream has no deadline of its own
	if err := c.handshake(ctx); err != nil {
		c.Close()
		return nil, err
	}
	return c, nil
}

// Retire marks the connection as one to replace. It stays open, and its instances stay listed, until Close.
func (c *Conn) Retire(why error) { c.retire(why) }

// Retired is closed once the connection has broken or should be replaced.
func (c *Conn) Retired() <-chan struct{} { return c.usable.Done() }

// Err says why the connection is retired; it is nil until then.
func (c *Conn) Err() error { return context.Cause(c.usable) }

// Close ends the connection and waits for its goroutine. It does nothing on a nil Conn.
func (c *Conn) Close() {
	if c != nil {
		c.retire(net.ErrClosed)
		_ = c.channel.Close() // fails only when it is closed already
		c.receiver.Wait()
	}
}

func (c *Conn) handshake(ctx context.Context) error {
	var header metadata.MD
	var ends peer.Peer
	check, err := c.invoke(ctx, request{op: "connect", kind: "ServerCheckRequest", body: object{}}, nil,
		grpc.Header(&header), grpc.Peer(&ends))
	if err != nil {
		return err
	}
	c.Rollcall = len(header.Get("x-rollcall-node")) > 0
	if local, ok := ends.LocalAddr.(*net.TCPAddr); ok {
		c.ip = local.IP.String()
	}
	stream, err := c.setUp(check.SupportAbilityNegotiation)
	if err != nil {
		return fmt.Errorf("connect at %s: %w", c.addr, err)
	}
	c.receiver.Go(func() { c.retire(c.receive(stream)) })
	for !check.SupportAbilityNegotiation { // such a server does not acknowledge the setup
		if _, err = c.invoke(ctx, healthCheck(), nil); err == nil || !backoff.Pause(ctx, setupPoll) {
			break
		}
	}
	return err
}

// setUp opens the stream, introduces the client and reads the server's abilities.
func (c *Conn) setUp(negotiate bool) (grpc.ClientStream, error) {
	stream, err := c.channel.NewStream(context.Background(), // closing the channel ends it
		&grpc.StreamDesc{ClientStreams: true, ServerStreams: true}, "/BiRequestStream/requestBiStream")
	if err != nil {
		return nil, err
	}
	err = stream.SendMsg(c.envelope("ConnectionSetupRequest", nil, object{
		"clientVersion": "rollcall-go:v" + c.opts.Version, "tenant": c.opts.Namespace, "abilityTable": object{},
		"labels": object{
			"source": "sdk", "module": cmp.Or(c.opts.Module, "naming"), "AppName": c.opts.App,
			"rollcall.dial": c.opts.Dial,
		},
	}))
	if err != nil || !negotiate {
		return stream, err
	}
	_, ack, err := next(stream)
	c.Persistent = ack.AbilityTable["supportPersistentInstanceByGrpc"]
	return stream, err
}

// receive handles and acknowledges the server's requests until the stream ends.
func (c *Conn) receive(stream grpc.ClientStream) error {
	var sending sync.Mutex
	acknowledge := func(kind string, m message) error {
		sending.Lock()
		defer sending.Unlock()
		ack := object{"resultCode": http.StatusOK, "errorCode": 0, "success": true, "requestId": m.RequestID}
		return stream.SendMsg(c.envelope(strings.TrimSuffix(kind, "Request")+"Response", nil, ack))
	}
	for {
		kind, m, err := next(stream)
		if err != nil {
			return err
		}
		switch kind {
		case "NotifySubscriberRequest":
			name, stamp := naming.ServiceName{Group: m.ServiceInfo.GroupName, Name: m.ServiceInfo.Name}, m.ServiceInfo.LastRefTime
			if c.opts.Pushed(name, stamp); c.Rollcall && c.opts.WhenHeld != nil {
				c.opts.WhenHeld(name, stamp, func() { _ = acknowledge(kind, m) }) // the next read fails too
				continue
			}
		case "ConfigChangeNotifyRequest":
			select {
			case c.configChanged <- struct{}{}:
			default:
			}
		case "ConnectResetRequest":
			c.retire(errReset)
		case "ClientDetectionRequest":
		default:
			continue
		}
		if err := acknowledge(kind, m); err != nil {
			return err
		}
	}
}

func next(stream grpc.ClientStream) (kind string, m message, err error) {
	var e envelope
	if err = stream.RecvMsg(&e); err == nil {
		err = json.Unmarshal(e.body, &m)
	}
	return e.kind, m, err
}

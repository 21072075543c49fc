// Package light is a connection to the gRPC port that costs its process far less than grpc-go does.
package light

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"time"

	"golang.org/x/net/http2"

	"github.com/rollcall-io/rollcall/internal/system/sockets"
)

var (
	// ErrTimeout means that a connection or a response did not come in time.
	ErrTimeout = errors.New("timed out")
	// ErrRefused means that the node responded with an error.
	ErrRefused = errors.New("refused")
)

// Refusal is an error response. It matches ErrRefused.
type Refusal struct {
	// Generic tells an ErrorResponse, which SDKs retry, from a failed response of the call's own type.
	Generic bool
	Code    int
	body    []byte
}

func (r *Refusal) Error() string { return fmt.Sprintf("%v: %.200s", ErrRefused, r.body) }

func (r *Refusal) Unwrap() error { return ErrRefused }

// LightOptions configure a Light.
type LightOptions struct {
	// Addr is the node's gRPC address, host:port.
	Addr string
	// Module is the label of the connection: naming or config.
	Module string
	// Version is what the client calls itself; empty means Java 2.2.3.
	Version string
	// Application, unless empty, is sent as the label AppName.
	Application string
	// Source, if valid, is the address that the client connects from and reports as its own.
	Source netip.Addr
	// Reports, unless empty, is the address that it reports instead.
	Reports string
	// Timeout bounds each call. The first one, the server check, includes the TCP handshake.
	Timeout time.Duration
	// Pushed, unless nil, is called with each push before its acknowledgement. It must not keep body.
	Pushed func(kind string, body []byte)
	// Token, unless nil, returns the access token for a call, or "".
	Token func() string
	// Ack replaces AckOf unless it is nil. A push for which it returns "" is not acknowledged.
	Ack func(kind string) string
}

// Light is a connection for fleets that share their cores with the nodes. It writes HTTP/2 frames
// itself, has one goroutine and parses no JSON but that of errors. Like the Java SDK it sends no deadline and does not
// cancel a call that timed out. Its calls may overlap. They are in plain text and of at most 16 KiB.
type Light struct {
	opts     LightOptions
	clientIP string
	conn     net.Conn
	framer   *http2.Framer
	done     chan struct{}

	mu       lock // guards writing and what follows
	out      bytes.Buffer
	lastID   uint32
	awaited  map[uint32]chan reply // the calls that wait, by stream; each channel holds one
	pushID   uint32                // the stream of pushes
	room     int                   // what the connection's window lets us send
	pushRoom int                   // the same for the stream of pushes
}

// lock is a mutex that may be held across a write: waiting for it does not stop virtual time.
type lock chan struct{}

func (l lock) Lock()   { l <- struct{}{} }
func (l lock) Unlock() { <-l }

type reply struct {
	message []byte
	err     error
}

// Dial connects, checks the server and sends the set-up, unless ctx ends first. It does not retry.
// The caller closes the result.
func Dial(ctx context.Context, o LightOptions) (*Light, error) {
	if o.Ack == nil {
		o.Ack = AckOf
	}
	deadline, dialer := time.Now().Add(o.Timeout), sockets.Dialer{Timeout: o.Timeout, KeepAlive: -1}
	var clientIP string
	if o.Source.IsValid() {
		dialer.LocalAddr, clientIP = net.TCPAddrFromAddrPort(netip.AddrPortFrom(o.Source, 0)), o.Source.String()
	}
	if o.Reports != "" {
		clientIP = o.Reports
	}
	conn, err := dialer.DialContext(ctx, "tcp", o.Addr)
	if timeout := net.Error(nil); errors.As(err, &timeout) && timeout.Timeout() {
		return nil, fmt.Errorf("connect to %s: %w", o.Addr, ErrTimeout)
	} else if err != nil {
		return nil, err
	}
	defer context.AfterFunc(ctx, func() { _ = conn.Close() })() // the server check then fails
	c := &Light{opts: o, clientIP: clientIP, conn: conn, done: make(chan struct{}), mu: make(lock, 1),
		awaited: map[uint32]chan reply{}, room: firstWindow, pushRoom: firstWindow}
	c.framer = http2.NewFramer(&c.out, bufio.NewReaderSize(conn, readBuffer))
	c.framer.SetReuseFrames()
	c.greet()
	go c.receive()
	if _, err = c.CallWithin(time.Until(deadline), "ServerCheckRequest", []byte(`{"module":"internal"}`)); err == nil {
		err = c.setUp()
	}
	if err != nil {
		c.Close()
		return nil, err
	}
	return c, nil
}

func (c *Light) setUp() error {
	labels := fmt.Sprintf(`"source":"sdk","module":%q`, c.opts.Module)
	if c.opts.Application != "" {
		labels += fmt.Sprintf(`,"AppName":%q`, c.opts.Application)
	}
	body := fmt.Appendf(nil, `{"clientVersion":%q,"labels":{%s},"module":"internal"}`, cmp.Or(c.opts.Version, "Nacos-Java-Client:v2.2.3"), labels)
	return c.write(func() error {
		c.pushID = c.open(streamHeaders)
		return c.message(c.pushID, "ConnectionSetupRequest", body)
	})
}

// Call returns the JSON of a successful response.
func (c *Light) Call(kind string, body []byte) ([]byte, error) {
	return c.CallWithin(c.opts.Timeout, kind, body)
}

// CallWithin is Call with a timeout of its own.
func (c *Light) CallWithin(d time.Duration, kind string, body []byte) ([]byte, error) {
	timer := time.NewTimer(d)
	defer timer.Stop()
	var stream uint32
	replies := make(chan reply, 1)
	r := reply{err: c.write(func() error {
		stream = c.open(callHeaders)
		c.awaited[stream] = replies
		return c.message(stream, kind, body)
	})}
	if r.err == nil {
		select {
		case r = <-replies:
		case <-c.done:
			r.err = net.ErrClosed
		case <-timer.C:
			r.err = ErrTimeout
		}
	}
	if r.err != nil {
		c.mu.Lock()
		delete(c.awaited, stream)
		c.mu.Unlock()
	}
	response, err := r.body()
	if err != nil {
		return nil, fmt.Errorf("%s to %s: %w", kind, c.opts.Addr, err)
	}
	return response, nil
}

func (r reply) body() ([]byte, error) {
	if errors.Is(r.err, os.ErrDeadlineExceeded) {
		return nil, ErrTimeout
	} else if r.err != nil {
		return nil, r.err
	}
	p, err := parse(r.message)
	if err != nil {
		return nil, err
	}
	if !bytes.Contains(p.Body, []byte(`"resultCode":200`)) {
		var failed struct{ ErrorCode int }
		_ = json.Unmarshal(p.Body, &failed) // without a code it is still a refusal
		return nil, &Refusal{Generic: p.Type == "ErrorResponse", Code: failed.ErrorCode, body: p.Body}
	}
	return p.Body, nil
}

// Done is closed when the connection or its stream of pushes has ended.
func (c *Light) Done() <-chan struct{} { return c.done }

// Close drops the connection and waits for its goroutine. It may be called more than once.
func (c *Light) Close() {
	_ = c.conn.Close() // fails only when it is closed already
	<-c.done
}

// Field is the first string of that name in a JSON text, which must have no escapes. It is a part of text.
func Field(text []byte, name string) []byte {
	_, rest, _ := bytes.Cut(text, []byte(`"`+name+`":"`))
	value, _, _ := bytes.Cut(rest, []byte(`"`))
	return value
}

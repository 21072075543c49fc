package sdkmodel

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/internal/system/sockets"
	"github.com/rollcall-io/rollcall/internal/testkit/sdkmodel/light"
)

// HttpURLConnection keeps so many idle connections to a node, for so long.
const maxIdle, idleTimeout = 5, 5 * time.Second

// errUnreached marks a failure to connect.
var errUnreached = errors.New("not reached")

// httpClient is what Java1's naming and configuration clients share: HttpURLConnection, and their goroutines.
type httpClient struct {
	Options
	login   login
	ctx     context.Context // ends with Close
	cancel  context.CancelFunc
	running sync.WaitGroup

	mu   sync.Mutex
	idle map[string][]*keptConn // by node; the last one is used first
	busy map[string]int         // requests under way, by node
}

type keptConn struct {
	net.Conn
	in     *bufio.Reader
	expiry *time.Timer // while it is idle
}

type httpRequest struct {
	method, path    string
	query, form     url.Values
	header          http.Header
	connect, answer time.Duration // the timeouts
}

// httpStatus is a response other than 200. It matches light.ErrRefused.
type httpStatus struct {
	code int
	body []byte
}

func (s *httpStatus) Error() string {
	return fmt.Sprintf("%v: %d %.200s", light.ErrRefused, s.code, s.body)
}
func (s *httpStatus) Unwrap() error { return light.ErrRefused }

// statusOf is 0 for an error without a response.
func statusOf(err error) int {
	if s, is := errors.AsType[*httpStatus](err); is {
		return s.code
	}
	return 0
}

func newHTTPClient(o Options) *httpClient {
	c := &httpClient{Options: o, idle: map[string][]*keptConn{}, busy: map[string]int{}}
	c.ctx, c.cancel = context.WithCancel(context.Background())
	c.login.start(c.ctx, &c.Options, c.spawn)
	return c
}

// spawn starts a goroutine for Close to wait for, unless the client is closed.
func (c *httpClient) spawn(f func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.ctx.Err() == nil {
		c.running.Go(f)
	}
}

// Close drops the connections as a killed process would, and waits for the client's goroutines.
func (c *httpClient) Close() {
	c.cancel()
	for _, node := range c.Nodes {
		for conn := c.reuse(node); conn != nil; conn = c.reuse(node) {
			_ = conn.Close() // nothing is under way
		}
	}
	c.running.Wait()
}

// do returns the body of a 200. If the connection fails before a response, other than by a timeout, it sends
// the request once more on a new one, whatever its method.
func (c *httpClient) do(node string, r httpRequest) (body []byte, err error) {
	c.count(node, 1)
	defer c.count(node, -1)
	conn := c.reuse(node)
	for last := false; ; conn, last = nil, true {
		if conn == nil {
			if conn, err = c.dial(node, r.connect); err != nil {
				c.failed(Connecting, err)
				return nil, err
			}
		}
		var answered bool
		if body, answered, err = c.exchange(conn, node, r); errors.Is(err, os.ErrDeadlineExceeded) {
			err, last = light.ErrTimeout, true
		}
		if err == nil {
			return body, nil
		}
		if answered || last {
			err = fmt.Errorf("%s %s to %s: %w", r.method, r.path, node, err)
			if r.path != configsPath || statusOf(err) != http.StatusNotFound {
				c.failed(Calling, err)
			}
			return nil, err
		}
	}
}

func (c *httpClient) count(node string, requests int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.busy[node] += requests
}

// Awaits implements Requester.
func (c *httpClient) Awaits(node int) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.busy[c.Nodes[node]] > 0
}

func (c *httpClient) failed(step Step, err error) {
	if c.ctx.Err() == nil {
		c.Observer.Failed(step, err)
	}
}

func (c *httpClient) dial(node string, timeout time.Duration) (*keptConn, error) {
	if err := c.ctx.Err(); err != nil {
		return nil, err
	}
	dialer := sockets.Dialer{Timeout: timeout, KeepAlive: -1}
	if c.Source.IsValid() {
		dialer.LocalAddr = net.TCPAddrFromAddrPort(netip.AddrPortFrom(c.Source, 0))
	}
	conn, err := dialer.DialContext(c.ctx, "tcp", node)
	if e, is := errors.AsType[net.Error](err); is && e.Timeout() {
		err = light.ErrTimeout
	}
	if err != nil {
		return nil, fmt.Errorf("%s %w: %w", node, errUnreached, err)
	}
	return &keptConn{Conn: conn, in: bufio.NewReader(conn)}, nil
}

// exchange keeps or closes the connection.
func (c *httpClient) exchange(conn *keptConn, node string, r httpRequest) (body []byte, answered bool, err error) {
	closeConn, reusable := func() { _ = conn.Close() }, false // an exchange that it ends reports its own error
	stop := context.AfterFunc(c.ctx, closeConn)
	defer func() {
		if !stop() || !reusable || !c.keep(node, conn) {
			closeConn()
		}
	}()
	request := r.to(node)
	if token := c.login.current(); token != "" {
		request.URL.RawQuery = strings.TrimPrefix(request.URL.RawQuery+"&accessToken="+url.QueryEscape(token), "&")
	}
	if err = conn.SetDeadline(time.Now().Add(r.answer)); err == nil {
		err = request.Write(conn)
	}
	if err != nil {
		return nil, false, err
	}
	response, err := http.ReadResponse(conn.in, request)
	if err != nil {
		return nil, false, err
	}
	if body, err = io.ReadAll(response.Body); err != nil {
		return nil, true, err
	}
	reusable = !response.Close && (response.Header.Get("Connection") != "keep-alive" || response.Header.Get("Keep-Alive") != "max=1")
	if response.Header.Get("Content-Encoding") == "gzip" {
		body, err = gunzip(body)
	}
	if err == nil && response.StatusCode != http.StatusOK {
		err = &httpStatus{response.StatusCode, body}
	}
	return body, true, err
}

func (r httpRequest) to(node string) *http.Request {
	request := &http.Request{Method: r.method, URL: &url.URL{Scheme: "http", Host: node, Path: r.path, RawQuery: r.query.Encode()}, Header: maps.Clone(r.header)}
	request.Header.Set("Content-Type", "application/x-www-form-urlencoded;charset=UTF-8")
	if form := r.form.Encode(); form != "" {
		request.Body, request.ContentLength = io.NopCloser(strings.NewReader(form)), int64(len(form))
	}
	return request
}

func (c *httpClient) reuse(node string) *keptConn {
	c.mu.Lock()
	defer c.mu.Unlock()
	idle := c.idle[node]
	if len(idle) == 0 {
		return nil
	}
	conn := idle[len(idle)-1]
	c.idle[node] = idle[:len(idle)-1]
	conn.expiry.Stop()
	return conn
}

func (c *httpClient) keep(node string, conn *keptConn) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.ctx.Err() != nil || len(c.idle[node]) == maxIdle {
		return false
	}
	c.idle[node] = append(c.idle[node], conn)
	conn.expiry = time.AfterFunc(idleTimeout+roundTrip, func() { // one that is idle for just idleTimeout is still used
		c.mu.Lock()
		defer c.mu.Unlock()
		if i := slices.Index(c.idle[node], conn); i >= 0 {
			c.idle[node] = slices.Delete(c.idle[node], i, i+1)
			_ = conn.Close() // nothing is under way
		}
	})
	return true
}

func gunzip(data []byte) ([]byte, error) {
	r, err := gzip.NewReader(bytes.NewReader(data))
	if err != nil {
		return nil, err
	}
	return io.ReadAll(r)
}

package fastpath

import (
	"bufio"
	"context"
	"errors"
	"net"
	"net/http"
	"os"
	"runtime/debug"
	"strings"
	"sync/atomic"
	"time"
)

const (
	// maxRequest bounds a request on the fast path, body included, in bytes.
	maxRequest = 4 << 10
	// maxStray is how many CR and LF bytes net/http skips after a POST.
	maxStray = 4
	// restWithin is how long the rest of a request may take. A slower client is net/http's, whose
	// timeouts then begin.
	restWithin = 100 * time.Millisecond
	// watchAfter is how long a handler runs before its connection is watched for a client that leaves.
	watchAfter = 20 * time.Millisecond
	// deadlineSlack is the inverse of the part of a timeout by which a deadline may come early.
	// Moving deadlines for every request would cost more than parsing it.
	deadlineSlack = 64
)

// conn is a connection on the fast path. One goroutine serves it.
type conn struct {
	server *Server
	raw    net.Conn
	in     *bufio.Reader
	cancel context.CancelFunc // of the context of all its requests

	// claimed is set by a request while it runs, or for good by a shutdown between requests.
	claimed atomic.Bool
	// deadlinesAt is when the idle and write deadlines were set; zero while another one holds.
	deadlinesAt time.Time

	ended   func() bool   // see endCheck; may be nil
	watch   *time.Timer   // starts watchClient
	watched chan struct{} // watchClient has ended

	parser   parser
	response response
}

// serve answers requests until the connection ends, and then returns nil. It returns the connection
// if net/http has to go on with it.
func (s *Server) serve(base context.Context, raw net.Conn) net.Conn {
	if s.http.ConnContext != nil {
		base = s.http.ConnContext(base, raw)
	}
	ctx, cancel := context.WithCancel(context.WithValue(base, http.LocalAddrContextKey, raw.LocalAddr()))
	defer cancel()
	c := &conn{
		server: s, raw: raw, in: bufio.NewReaderSize(raw, maxRequest), cancel: cancel, watched: make(chan struct{}),
		ended:    endCheck(raw),
		parser:   newParser(ctx, s.paths, raw.RemoteAddr().String()),
		response: response{conn: raw, header: make(http.Header), draining: s.draining},
	}
	s.open.Store(c, nil)
	defer s.open.Delete(c)
	defer whenDone(s.closed, c.abort)()
	if !c.run() {
		raw.Close()
		return nil
	}
	raw.SetDeadline(time.Time{})
	return &rewound{Conn: raw, unread: c.buffered()}
}

// whenDone is context.AfterFunc with a stop that waits for f if that has begun.
func whenDone(ctx context.Context, f func()) (stop func()) {
	ended := make(chan struct{})
	prevent := context.AfterFunc(ctx, func() { f(); close(ended) })
	return func() {
		if !prevent() {
			<-ended
		}
	}
}

// run returns true at a request that is not for the fast path, false at the end of the connection.
func (c *conn) run() (declined bool) {
	c.raw.SetReadDeadline(time.Now().Add(c.server.http.ReadHeaderTimeout))
	for c.server.draining.Err() == nil {
		if !c.awaitRequest() || c.claimed.Swap(true) {
			return false
		}
		if !c.readRequest() {
			return true
		}
		if !c.handle() {
			return false
		}
		c.claimed.Store(false)
	}
	return false
}

// awaitRequest blocks until the next request begins. It skips the empty line that some clients send
// after a POST (RFC 9112, section 2.2): net/http would refuse it, since it has not seen that POST.
func (c *conn) awaitRequest() bool {
	for skipped := 0; ; skipped++ {
		b, err := c.in.Peek(1)
		if err != nil {
			return false
		}
		if b[0] != '\r' && b[0] != '\n' || c.parser.request.Method != http.MethodPost || skipped == maxStray {
			return true
		}
		c.in.Discard(1)
	}
}

// readRequest consumes the next request if it is for the fast path, and nothing otherwise.
func (c *conn) readRequest() bool {
	size, ok := c.parser.parse(c.buffered())
	if ok && size > c.in.Buffered() {
		c.deadlinesAt = time.Time{}
		c.raw.SetReadDeadline(time.Now().Add(restWithin))
	}
	for ok && size > c.in.Buffered() {
		if _, err := c.in.Peek(size); err != nil {
			return false
		}
		size, ok = c.parser.parse(c.buffered())
	}
	if ok {
		c.in.Discard(size)
	}
	return ok
}

func (c *conn) buffered() []byte {
	b, _ := c.in.Peek(c.in.Buffered()) // cannot fail
	return b
}

// handle answers the request that was read. It reports whether another may follow.
func (c *conn) handle() (keepAlive bool) {
	now, req := time.Now(), &c.parser.request
	if h := c.server.http; now.Sub(c.deadlinesAt) > min(h.IdleTimeout, h.WriteTimeout)/deadlineSlack {
		c.setDeadlines(now)
	}
	c.startWatch(req)
	defer c.stopWatch()
	defer func() {
		if p := recover(); p != nil && p != http.ErrAbortHandler {
			c.server.http.ErrorLog.Printf("panic while serving %s: %v\n%s", req.RemoteAddr, p, debug.Stack())
		}
	}()
	c.response.begin(now, req.Close)
	c.server.http.Handler.ServeHTTP(&c.response, req)
	return c.response.finish()
}

func (c *conn) setDeadlines(now time.Time) {
	c.deadlinesAt = now
	c.raw.SetReadDeadline(now.Add(c.server.http.IdleTimeout))
	c.raw.SetWriteDeadline(now.Add(c.server.http.WriteTimeout))
}

// startWatch sees to it that req is cancelled if its client leaves. A write cannot wait for watchAfter:
// a node that stood still finds writes that were given up long ago, and commits them sooner than that.
func (c *conn) startWatch(req *http.Request) {
	after := watchAfter
	switch {
	case !isWrite(req):
	case c.ended == nil:
		after = 0
	case c.ended():
		c.cancel()
	}
	if c.watch == nil {
		c.watch = time.AfterFunc(after, c.watchClient)
		return
	}
	c.watch.Reset(after)
}

// isWrite tells whether req could undo what its client has done since. Lists and beats are spared the cost.
func isWrite(req *http.Request) bool {
	return req.Method != http.MethodGet && !strings.HasSuffix(req.URL.Path, "/beat")
}

// watchClient cancels the request when its client leaves. A write that waits for a leader must not
// be proposed after its client has given up and gone on.
func (c *conn) watchClient() {
	if _, err := c.in.Peek(c.in.Buffered() + 1); err != nil && !errors.Is(err, os.ErrDeadlineExceeded) {
		c.cancel()
	}
	c.watched <- struct{}{}
}

// stopWatch returns when watchClient does not use the connection.
func (c *conn) stopWatch() {
	if c.watch.Stop() {
		return
	}
	c.raw.SetReadDeadline(time.Unix(1, 0))
	<-c.watched
	c.setDeadlines(time.Now())
}

func (c *conn) closeIfIdle() {
	if !c.claimed.Swap(true) {
		c.raw.Close()
	}
}

func (c *conn) abort() {
	c.raw.Close()
	c.cancel()
}

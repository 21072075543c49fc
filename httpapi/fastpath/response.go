package fastpath

import (
	"context"
	"net"
	"net/http"
	"strconv"
	"sync"
	"time"

	"golang.org/x/net/http/httpguts"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// maxBuffered is the longest body of a declared length that is copied to go out in one write with
// its header. A longer one is sent from the handler's memory, which blocks the handler.
const maxBuffered = 16 << 10

// buffers are shared, so that an idle connection holds none.
var buffers = sync.Pool{New: func() any { return new(buffer) }}

type buffer struct{ head, body []byte }

// response is the http.ResponseWriter of a connection, reused from begin to finish.
type response struct {
	conn     net.Conn
	header   http.Header
	draining context.Context

	date       []byte // the Date field
	dateSecond int64

	out       *buffer // nil before WriteHeader
	declared  int     // the handler's Content-Length, -1 without one
	written   int     // bytes of the body so far
	flushed   bool
	closing   bool
	keepAlive bool  // the handler says so
	err       error // of the connection
}

func (r *response) begin(now time.Time, closing bool) {
	clear(r.header)
	r.declared, r.written, r.flushed, r.closing, r.keepAlive = -1, 0, false, closing, false
	if second := now.Unix(); second != r.dateSecond {
		r.dateSecond = second
		r.date = appendField(r.date[:0], "Date", now.UTC().Format(http.TimeFormat))
	}
}

func (r *response) Header() http.Header { return r.header }

func (r *response) WriteHeader(status int) {
	if r.out != nil {
		return
	}
	r.out = buffers.Get().(*buffer)
	b := strconv.AppendInt(append(r.out.head[:0], "HTTP/1.1 "...), int64(status), 10)
	b = append(append(b, ' '), http.StatusText(status)...)
	// The Python SDKs log the status line of a refusal, and drop its body. net/http cannot write such a line.
	if reason := r.header[apiv1.ReasonHeader]; len(reason) == 1 && httpguts.ValidHeaderFieldValue(reason[0]) {
		b = append(append(b, ": "...), reason[0]...)
	}
	b = append(b, "\r\n"...)
	for name, values := range r.header {
		for _, value := range values {
			switch name {
			case "Connection":
				r.closing = r.closing || value == "close"
				r.keepAlive = r.keepAlive || value == "keep-alive"
			case "Content-Length":
				if length, err := strconv.Atoi(value); err == nil {
					r.declared = length
				}
			default:
				b = appendField(b, name, value)
			}
		}
	}
	r.out.head, r.out.body = append(b, r.date...), r.out.body[:0]
}

// appendField leaves out a value that could end its line.
func appendField(b []byte, name, value string) []byte {
	if !httpguts.ValidHeaderFieldValue(value) {
		return b
	}
	return append(append(append(append(b, name...), ": "...), value...), "\r\n"...)
}

func (r *response) Write(b []byte) (n int, err error) {
	r.WriteHeader(http.StatusOK)
	if r.declared >= 0 && r.written+len(b) > r.declared {
		return 0, http.ErrContentLength
	}
	r.written += len(b)
	if r.declared <= maxBuffered {
		r.out.body = append(r.out.body, b...)
		return len(b), nil
	}
	if r.flush(); r.err == nil {
		n, r.err = r.conn.Write(b)
	}
	return n, r.err
}

// flush sends the header and what is buffered of the body, once.
func (r *response) flush() {
	if r.flushed {
		return
	}
	r.flushed = true
	b := r.out.head
	if r.closing = r.closing || r.draining.Err() != nil; r.closing {
		b = append(b, "Connection: close\r\n"...)
	} else if r.keepAlive {
		b = append(b, "Connection: keep-alive\r\n"...)
	}
	b = strconv.AppendInt(append(b, "Content-Length: "...), int64(max(r.declared, r.written)), 10)
	r.out.head = append(append(b, "\r\n\r\n"...), r.out.body...)
	_, r.err = r.conn.Write(r.out.head)
}

// finish sends what is left. It reports whether the connection is fit for another request.
func (r *response) finish() (keepAlive bool) {
	r.WriteHeader(http.StatusOK)
	r.flush()
	if len(r.out.body) <= maxBuffered {
		buffers.Put(r.out)
	}
	r.out = nil
	return r.err == nil && !r.closing && r.written >= r.declared
}

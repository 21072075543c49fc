package request

import (
	"net/http"
	"strconv"
	"sync/atomic"

	"github.com/rollcall-io/rollcall/httpapi/encode"
)

// Header values that never change, shared by all answers: nobody may append to them.
var (
	TypeJSON    = []string{"application/json"}
	typePlain   = []string{"text/plain;charset=UTF-8"}
	TypeHTML    = []string{"text/html;charset=UTF-8"}
	noSniff     = []string{"nosniff"}
	RetryAfter  = []string{"1"}
	CloseHeader = []string{"close"}
)

// answerHeaders remembers the last header values that were formatted: an index, a lag or
// a leader is mostly the same for many answers in a row.
type answerHeaders struct {
	node   []string
	index  lastNumber
	lag    lastNumber
	leader atomic.Pointer[[]string]
}

type lastNumber struct{ last atomic.Pointer[formatted] }

type formatted struct {
	n     uint64
	value []string
}

func (l *lastNumber) header(n uint64) []string {
	if f := l.last.Load(); f != nil && f.n == n {
		return f.value
	}
	f := &formatted{n, []string{strconv.FormatUint(n, 10)}}
	l.last.Store(f)
	return f.value
}

func (a *answerHeaders) leaderHeader(id string) []string {
	if v := a.leader.Load(); v != nil && (*v)[0] == id {
		return *v
	}
	v := []string{id}
	a.leader.Store(&v)
	return v
}

// Write sends an answer with the headers that every answer has. A body of 2 KiB or more
// needs its length said, or net/http sends it in chunks. It fails like Reserve, and nothing is
// sent, when there is no room for the response to a read.
func (r *Context) Write(status int, contentType []string, body []byte) error {
	if len(body) < 2048 {
		r.Send(status, contentType, nil, body)
		return nil
	}
	return r.sending(max(len(body), cap(body)-maxPooled), func() { r.Send(status, contentType, []string{strconv.Itoa(len(body))}, body) })
}

// Send writes an answer whose length is said unless it is nil.
func (r *Context) Send(status int, contentType, length []string, body []byte) {
	if length != nil {
		r.Gin.Writer.Header()["Content-Length"] = length
	}
	r.Head(status, contentType)
	// A failed write is a client that left; net/http closes the connection.
	_, _ = r.Gin.Writer.Write(body)
}

// Head sends status and headers; what is written to Gin.Writer afterwards is the body.
func (r *Context) Head(status int, contentType []string) {
	a, cluster := &r.env.headers, r.env.node
	h := r.Gin.Writer.Header()
	h["Content-Type"] = contentType
	h["X-Content-Type-Options"] = noSniff
	index := r.Index
	if index == 0 {
		index = r.env.applied()
	}
	h["X-Rollcall-Index"] = a.index.header(index)
	h["X-Rollcall-Node"] = a.node
	if id, _, _ := cluster.Leader(); id != "" {
		h["X-Rollcall-Leader"] = a.leaderHeader(id)
	}
	h["X-Rollcall-Lag-Ms"] = a.lag.header(uint64(max(0, cluster.LagMs())))
	r.Gin.Writer.WriteHeader(status)
}

// OK answers the two bytes that clients compare.
func (r *Context) OK() error { return r.Text(http.StatusOK, "ok") }

// Text answers a bare string with the content type that the client's Accept asks for.
func (r *Context) Text(status int, text string) error {
	contentType := r.TextType()
	if &contentType[0] == &TypeHTML[0] {
		text = HtmlSafe.Replace(text)
	}
	r.Head(status, contentType)
	_, _ = r.Gin.Writer.WriteString(text)
	return nil
}

// JSON answers 200 with a body built in the buffer of buffer.
func (r *Context) JSON(body []byte) error {
	r.Out = body
	return r.Write(http.StatusOK, TypeJSON, body)
}

// Answer answers 200 with a value as encode.AppendValue writes it, for routes that are asked
// seldom. It fails for values that JSON does not have.
func Answer(r *Context, v any) error {
	if err := r.ReserveJSON(v); err != nil {
		return err
	}
	b, err := encode.AppendValue(r.Buffer(), v)
	if err != nil {
		return err
	}
	return r.JSON(b)
}

// Buffer is the request's own memory, empty, for building a body.
func (r *Context) Buffer() []byte { return r.Out[:0] }

package request

import (
	"errors"
	"math"
	"net/http"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/httpapi/encode"
	"github.com/rollcall-io/rollcall/httpapi/internal/jsonsize"
	"github.com/rollcall-io/rollcall/internal/limits/inflight"
	"github.com/rollcall-io/rollcall/internal/protocol/jsonscan"
	"github.com/rollcall-io/rollcall/internal/registry"
)

const (
	// encodingCopies is the memory that encoding/json takes per byte that it writes: a buffer that grows, and
	// the result.
	encodingCopies = 4
	// shortJSON is the size up to which escapes cannot take a response beyond the free part.
	shortJSON = 2 << 10
	// A parameter is decoded, and copied into a command, the log and the state. If it is a list, each element
	// takes perElement bytes more, which is not worth counting up to shortParam.
	perParamByte, perElement, shortParam = 4, 320, 256
	// commasPerElement is how many commas in JSON strings count as one element, should the text be split at them.
	commasPerElement = 8
)

// Clients tells whose share of a node's memory a request uses. It is safe for concurrent use.
type Clients interface {
	Client(*Context) inflight.Client
}

// memory is what a request has reserved.
type memory struct {
	hold inflight.Hold
	// input is the part of hold that the body and what is made of it take. The rest is for the response.
	input int64
	// begun says that the body has been asked for.
	begun bool
}

func (r *Context) client() inflight.Client { return r.env.clients.Client(r) }

// ClientAddress is the client's IP, also behind a trusted proxy.
func (r *Context) ClientAddress() string { return r.client().Addr }

// Exempt lets the request hold some bytes more without being counted, or refused.
func (r *Context) Exempt(bytes int64) { r.memory.hold.Exempt(bytes) }

// reserve waits briefly for room.
func (r *Context) reserve(bytes int64) error {
	if r.memory.hold.Counts(bytes) {
		r.memory.hold.MoveTo(r.client())
	}
	return refusal(r.memory.hold.Wait(r.Base, bytes))
}

// refusal gives status 413 to work that can never fit.
func refusal(err error) error {
	if never, ok := errors.AsType[*inflight.TooLargeError](err); ok {
		return &Error{Status: http.StatusRequestEntityTooLarge, Text: never.Error()}
	}
	return err
}

// HoldMore reserves memory that the handler makes of the body, such as an unpacked archive, until the
// request ends. The error is a registry.ErrOverloaded, or an Error with status 413 if it can never fit.
func (r *Context) HoldMore(bytes int64) error {
	err := r.reserve(bytes)
	if err == nil {
		r.memory.input += bytes
	}
	return err
}

// HoldParsed reserves, until the request ends, the memory for what handlers make of ordinary parameters: lists, metadata
// and other JSON.
func (r *Context) HoldParsed() error {
	bytes := 0
	for _, p := range r.Params.list {
		if bytes += perParamByte * len(p.value); len(p.value) > shortParam {
			bytes += perElement * elements(p.value)
		}
	}
	return r.HoldMore(int64(bytes))
}

// elements is the most parts into which a handler takes a parameter: JSON, or a list of names or of pairs.
// A text that is not quite JSON may be read as a list.
func elements(value string) int {
	terms := strings.Count(value, "&") // of a selector's expression
	if _, rest, isJSON := jsonscan.ReadValue(value); isJSON && rest == "" {
		return terms + jsonscan.Measure(value).Values + strings.Count(value, ",")/commasPerElement
	}
	return terms + strings.Count(value, ",") + strings.Count(value, "=")
}

// giveInput takes back some of what HoldMore has reserved.
func (r *Context) giveInput(bytes int64) {
	r.memory.input -= bytes
	r.memory.hold.Give(bytes)
}

// letGo gives back all that the request holds.
func (r *Context) letGo() {
	m := &r.memory
	m.hold.Release()
	m.input, m.begun = 0, false
}

// Building runs build, which takes about some bytes for a response or for passing work, and reserves them
// meanwhile. It fails like HoldMore, and build is not run then.
func (r *Context) Building(bytes int, build func() error) error {
	m := &r.memory
	before := m.hold.Bytes() - m.input
	if err := r.Reserve(bytes); err != nil {
		return err
	}
	defer func() { m.hold.Give(max(m.hold.Bytes()-m.input-before, 0)) }()
	return build()
}

// Reserve reserves memory for building the response. Write gives back what the response does not keep. It
// fails like HoldMore.
func (r *Context) Reserve(bytes int) error { return r.reserve(int64(bytes)) }

// ReserveBuffer reserves memory for a response that is built in Buffer, which then has room for it.
func (r *Context) ReserveBuffer(bytes int) error {
	if bytes <= cap(r.Out) {
		return nil
	}
	err := r.Reserve(bytes)
	if err == nil {
		r.Out = slices.Grow([]byte(nil), bytes)
	}
	return err
}

// ReserveList makes room in Buffer for a list of a service's instances. The service may be nil.
func (r *Context) ReserveList(s *registry.Service) error { return r.ReserveBuffer(encode.ListSize(s)) }

// ReserveJSON reserves memory for a value that encoding/json will write. It never refuses the result of a write.
func (r *Context) ReserveJSON(v any) error {
	// Looking for escapes reads all texts, which only a request with room for them may do.
	least := jsonsize.Least(v)
	err := r.Reserve(encodingCopies * least)
	if err == nil && least > shortJSON {
		err = r.Reserve(encodingCopies * (jsonsize.Of(v) - least))
	}
	if !r.reads() {
		return nil
	}
	return err
}

// MaxJSON is the size of the largest JSON response that this node can build with room to spare.
func (r *Context) MaxJSON() int {
	return int(min(r.env.pool.Largest()/(2*encodingCopies), math.MaxInt32))
}

// reads reports whether the request changes nothing. A write may have taken effect by the time of its
// response, and a refusal would say that it has not.
func (r *Context) reads() bool {
	method := r.Gin.Request.Method
	return method == http.MethodGet || method == http.MethodHead
}

// sending runs send, which writes a response that takes some bytes, and holds just those until the client
// has taken it. A read that cannot have them is refused, and send is not run.
func (r *Context) sending(bytes int, send func()) error {
	m, refusable := &r.memory, bytes > encode.Short && r.reads()
	if more := m.input + int64(bytes) - m.hold.Bytes(); more <= 0 {
		m.hold.Give(-more)
	} else if err := r.ReserveNow(int(more)); err != nil && refusable {
		return err
	}
	send()
	return nil
}

// ReserveNow reserves memory or fails at once, for a caller that holds the memory already, or a lock.
func (r *Context) ReserveNow(bytes int) error {
	if r.memory.hold.Counts(int64(bytes)) {
		r.memory.hold.MoveTo(r.client())
	}
	return refusal(r.memory.hold.Take(int64(bytes)))
}

// SendShared responds with JSON that many requests send. Its memory counts once, for the first of them.
func (r *Context) SendShared(body *encode.Shared) error {
	send := func() { r.Send(http.StatusOK, TypeJSON, body.Length, body.Bytes) }
	if len(body.Bytes) <= encode.Short {
		send()
		return nil
	}
	r.memory.hold.Give(r.memory.hold.Bytes() - r.memory.input)
	return refusal(body.Sending(r.env.pool.Hold(r.client()), send))
}

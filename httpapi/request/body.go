package request

import (
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"

	"github.com/rollcall-io/rollcall/httpapi/budget"
	"github.com/rollcall-io/rollcall/registry"
)

// drainFactor times the limit is how much of a body that is too large is read before the
// refusal, so that the client is there to read it instead of being cut off while sending.
const drainFactor = 8

// firstRead is how much memory the reading of a body starts with.
const firstRead = 4 << 10

// ReadParams reads the query and, on every verb, a form body.
func (r *Context) ReadParams() error {
	if err := r.readSources(); err != nil {
		return err
	}
	if charset, found := r.Params.Get("encoding"); found {
		r.Params.reread(charset)
	}
	return nil
}

func (r *Context) readSources() error {
	req := r.Gin.Request
	if err := r.Params.parse(req.URL.RawQuery); err != nil {
		return err
	}
	if r.Native || req.ContentLength == 0 || req.Body == nil || req.Body == http.NoBody {
		return nil
	}
	contentType, _, _ := strings.Cut(strings.ToLower(req.Header.Get("Content-Type")), ";")
	if contentType = strings.TrimSpace(contentType); strings.HasPrefix(contentType, "multipart/") {
		return &Error{Status: http.StatusUnsupportedMediaType, Closing: true, Text: "Content-Type " + Shorten(contentType) +
			" is not supported: send parameters in the query or as application/x-www-form-urlencoded"}
	}
	text, err := r.ReadBody()
	if err != nil {
		return err
	}
	// Nacos reads parameters from forms alone; a JSON body is no error and says nothing. On
	// the routes of the open API, which nobody sends JSON by accident, it counts.
	switch {
	case contentType == "" || contentType == "application/x-www-form-urlencoded":
		err = r.Params.parse(text)
	case contentType == "application/json" && r.V2:
		err = r.Params.parseJSON(text)
	}
	return err
}

// ReadBody is the whole body as a string, refused when it is over the limit. Memory is
// taken as the body comes, whatever length was announced, and a share of it is counted
// while the request lasts: many long bodies at once are refused as an overload.
func (r *Context) ReadBody() (string, error) { return r.readBody(r.env.maxBody) }

func (r *Context) readBody(limit int64) (string, error) {
	body := r.Gin.Request.Body
	if n := r.Gin.Request.ContentLength; n > limit {
		if strings.EqualFold(r.Gin.Request.Header.Get("Expect"), "100-continue") {
			return "", tooLarge(limit) // reading would ask for the body first
		}
		return "", r.drained(limit)
	}
	content, err := r.unpacked(io.LimitReader(body, limit+1))
	if err != nil {
		return "", err
	}
	b := r.Buffer()
	for {
		if len(b) == cap(b) {
			size := min(max(firstRead, 2*int64(cap(b))), limit+1)
			if err := r.hold(2 * size); err != nil { // the text is made of it in the end
				r.HangUp = true // what is left of the body is not read
				return "", err
			}
			b = append(make([]byte, 0, size), b...)
		}
		n, err := content.Read(b[len(b):cap(b)])
		b = b[:len(b)+n]
		r.Out = b
		switch {
		case int64(len(b)) > limit:
			return "", r.drained(limit)
		case err == io.EOF:
			return string(b), nil
		case err != nil:
			return "", bodyError(err)
		}
	}
}

// unpacked is the body's content: itself, or what it holds when it was sent zipped.
func (r *Context) unpacked(body io.Reader) (io.Reader, error) {
	switch coding := strings.ToLower(r.Gin.Request.Header.Get("Content-Encoding")); coding {
	case "", "identity":
		return body, nil
	case "gzip", "x-gzip":
		content, err := gzip.NewReader(body)
		if err != nil {
			return nil, bodyError(err)
		}
		return content, nil
	default:
		return nil, &Error{Status: http.StatusUnsupportedMediaType, Closing: true,
			Text: "Content-Encoding " + Shorten(coding) + " is not supported: send gzip or identity"}
	}
}

// drained is the refusal of a body, of which the rest has been read as far as drainFactor
// goes.
func (r *Context) drained(limit int64) error {
	// What is left unread is dropped with the connection; an error here changes nothing.
	_, _ = io.CopyN(io.Discard, r.Gin.Request.Body, drainFactor*limit)
	return tooLarge(limit)
}

func tooLarge(limit int64) error {
	return &Error{Status: http.StatusRequestEntityTooLarge, Closing: true,
		Text: fmt.Sprintf("request body is larger than %d bytes", limit)}
}

// bodyError is a body that could not be read to its end: the client's fault, since its
// connection broke or it was too slow.
func bodyError(err error) error {
	reason := "could not be read: " + err.Error()
	if errors.Is(err, io.ErrUnexpectedEOF) {
		reason = "ended early"
	}
	return registry.Invalid("body", "", reason)
}

// hold counts what a request holds of the bodies' memory until it ends, in place of what
// it held before. It is registry.ErrOverloaded when all requests hold too much.
func (r *Context) hold(bytes int64) error {
	more := bytes - budget.Free - r.held
	if more <= 0 {
		return nil
	}
	if !r.env.bodies.Take(more) {
		return registry.ErrOverloaded.Because("too many long request bodies at a time")
	}
	r.held += more
	return nil
}

// letGo gives back what the request holds.
func (r *Context) letGo() {
	if r.held > 0 {
		r.env.bodies.Give(r.held)
		r.held = 0
	}
}

// sending runs send, which writes an answer of its own memory, and counts a long one until
// the client has taken it. It is budget.ErrAnswers, and send is not run, when all together hold
// too much.
func (r *Context) sending(bytes int, send func()) error {
	if bytes > budget.Free {
		if !r.env.answers.Take(int64(bytes)) {
			return budget.ErrAnswers
		}
		defer r.env.answers.Give(int64(bytes))
	}
	send()
	return nil
}

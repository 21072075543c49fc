package request

import (
	"cmp"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/httpapi/internal/bulk"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// drainFactor times the limit is how much of a body that is too large is read before the
// refusal, so that the client is there to read it instead of being cut off while sending.
const drainFactor = 8

const (
	// firstRead is the least that is asked for in one read of a body.
	firstRead = 4 << 10
	// longRead is that for a long body, which would take too many system calls otherwise.
	longRead = 32 << 10
	// growth is the factor from one buffer for a body to the next.
	growth = 4
	// Unread discards at most so much for so long.
	maxDiscarded, discardTime = 64 << 20, time.Second
	// gzipReader is the memory of unpacking a body.
	gzipReader = 48 << 10
)

// ReadParams reads the query and, on every verb, a form body.
func (r *Context) ReadParams() error {
	if err := r.readSources(); err != nil {
		return err
	}
	return r.recode()
}

// ReadQuery reads the parameters of the query alone, in place of any that were read before.
func (r *Context) ReadQuery() error {
	r.Params.reset()
	return r.Params.parse(r.Gin.Request.URL.RawQuery)
}

func (r *Context) readSources() error {
	req := r.Gin.Request
	if err := r.ReadQuery(); err != nil {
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
	// Nacos reads parameters from forms alone; a JSON body is no error and says nothing. On
	// the routes of the open API, which nobody sends JSON by accident, it counts.
	switch {
	case contentType == "" || contentType == "application/x-www-form-urlencoded":
		return r.parseBody(r.bodyLimit(), r.Params.parse)
	case contentType == "application/json" && r.V2:
		return r.parseBody(r.bodyLimit(), r.Params.parseJSON)
	}
	ignored, err := r.ReadBody()
	r.Params.ignoresBody = ignored != ""
	return err
}

// ReadBody is the whole body as a string, refused when it is over the limit. Memory is
// taken as the body comes, whatever length was announced, and is reserved while the
// request lasts: it fails like HoldMore.
func (r *Context) ReadBody() (string, error) { return r.readBody(r.bodyLimit()) }

func (r *Context) bodyLimit() int64 { return min(cmp.Or(r.BodyLimit, r.env.maxBody), r.env.maxBody) }

func (r *Context) readBody(limit int64) (string, error) {
	req := r.Gin.Request
	if req.ContentLength > limit {
		if r.expectsContinue() {
			return "", tooLarge(limit) // reading would ask for the body first
		}
		return "", r.drained(limit)
	}
	r.memory.begun = true
	content, err := r.unpacked(io.LimitReader(req.Body, limit+1))
	if err != nil {
		return "", err
	}
	most := limit + 1
	if _, zipped := content.(*gzip.Reader); !zipped && req.ContentLength > 0 {
		most = req.ContentLength + 1 // one more, to see the end
	}
	var text strings.Builder
	source := bulk.Reader{From: content}
	piece := slices.Grow(r.Buffer(), firstRead)
	piece, r.Out = piece[:cap(piece)], piece
	for room := int64(0); ; {
		n, err := source.Read(piece)
		if size := int64(text.Len() + n); size > limit {
			return "", r.drained(limit)
		} else if size > room {
			larger := roomFor(size, most)
			if err := r.HoldMore(larger); err != nil {
				text.Reset()
				return "", r.Unread(err)
			}
			before := text.String()
			text.Reset()
			text.Grow(int(larger))
			text.WriteString(before)
			r.giveInput(room)
			room = larger
		}
		if text.Write(piece[:n]); len(piece) < longRead && room > maxPooled {
			piece = make([]byte, longRead)
		}
		switch {
		case err == io.EOF:
			return text.String(), nil
		case err != nil:
			return "", bodyError(err)
		}
	}
}

// roomFor is the size of the buffer for a body of which some bytes have come. The sizes lead up to the most
// that it can have, so a sender reserves at most growth times what it has sent, and little is copied.
func roomFor(size, most int64) int64 {
	room := max(most, size)
	for room/growth >= size {
		room /= growth
	}
	return room
}

func (r *Context) expectsContinue() bool {
	return strings.EqualFold(r.Gin.Request.Header.Get("Expect"), "100-continue")
}

// Unread returns the refusal of a request whose body has not been read to its end. It gives back the request's
// memory and discards what arrives within a moment, since a client that is cut off while it sends sees no response.
func (r *Context) Unread(refusal error) error {
	begun := r.memory.begun
	r.letGo()
	r.HangUp = true
	if r.expectsContinue() && !begun {
		return refusal
	}
	// A writer without deadlines has none to move.
	_ = http.NewResponseController(r.Gin.Writer).SetReadDeadline(time.Now().Add(discardTime))
	_, err := io.CopyN(io.Discard, &bulk.Reader{From: r.Gin.Request.Body}, maxDiscarded)
	r.HangUp = err != io.EOF
	return refusal
}

// unpacked is the body's content: itself, or what it holds when it was sent zipped.
func (r *Context) unpacked(body io.Reader) (io.Reader, error) {
	switch coding := strings.ToLower(r.Gin.Request.Header.Get("Content-Encoding")); coding {
	case "", "identity":
		return body, nil
	case "gzip", "x-gzip":
		if err := r.HoldMore(gzipReader); err != nil {
			return nil, r.Unread(err)
		}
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
	r.letGo()
	_, _ = io.CopyN(io.Discard, &bulk.Reader{From: r.Gin.Request.Body}, drainFactor*max(limit, r.env.maxBody))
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

package request

import (
	"io"
	"mime"
	"mime/multipart"
	"net/http"
	"strings"

	"github.com/rollcall-io/rollcall/httpapi/budget"
)

// Neither error repeats the body, which may hold a secret.
var (
	errNoJSONObject = Illegal("the body must be a JSON object")
	errNoMultipart  = Illegal("the body must be a complete multipart form")
)

// ReadLargeParams is ReadParams for routes that carry documents, with their own limits in bytes for a
// form and for a multipart form. Each part of the latter is a parameter, files too. A body of any other
// type is left to the handler.
func (r *Context) ReadLargeParams(maxForm, maxMultipart int64) error {
	req := r.Gin.Request
	if err := r.Params.parse(req.URL.RawQuery); err != nil {
		return err
	}
	contentType, _, _ := strings.Cut(req.Header.Get("Content-Type"), ";")
	var err error
	switch contentType = strings.ToLower(strings.TrimSpace(contentType)); {
	case req.ContentLength == 0 || req.Body == nil || req.Body == http.NoBody:
	case contentType == "" || contentType == "application/x-www-form-urlencoded":
		err = r.parseBody(maxForm, r.Params.parse)
	case contentType == "application/json" && r.V2:
		err = r.parseBody(maxForm, r.Params.parseSecretJSON)
	case contentType == "multipart/form-data": // `encoding` does not apply to files
		return r.parseBody(maxMultipart, func(text string) error { return r.Params.parseMultipart(text, req.Header.Get("Content-Type")) })
	}
	if charset, found := r.Params.Get("encoding"); found {
		r.Params.reread(charset)
	}
	return err
}

func (r *Context) parseBody(limit int64, parse func(string) error) error {
	text, err := r.readBody(limit)
	if err != nil {
		return err
	}
	if cap(r.Out) > maxPooled {
		r.Out = nil // what it counts for goes to the decoded values
	}
	return parse(text)
}

func (p *Params) parseSecretJSON(text string) error {
	err := p.parseJSON(text)
	if err != nil && err != errTooManyParams {
		return errNoJSONObject
	}
	return err
}

func (p *Params) parseMultipart(text, contentType string) error {
	_, options, err := mime.ParseMediaType(contentType)
	if err != nil {
		return errNoMultipart
	}
	parts := multipart.NewReader(strings.NewReader(text), options["boundary"])
	// All values share one buffer, which the body's size bounds.
	var values strings.Builder
	values.Grow(len(text))
	for piece := make([]byte, firstRead); ; {
		part, err := parts.NextRawPart()
		switch {
		case err == io.EOF: // a body that ends early gives a wrapped one
			return nil
		case len(p.list) == maxParams:
			return errTooManyParams
		case err != nil:
			return errNoMultipart
		}
		start := values.Len()
		if _, err := io.CopyBuffer(&values, part, piece); err != nil {
			return errNoMultipart
		}
		p.list = append(p.list, param{part.FormName(), values.String()[start:]})
	}
}

// All are the values of a parameter that may be repeated.
func (p *Params) All(key string) (values []string) {
	for _, param := range p.list {
		if param.key == key {
			values = append(values, param.value)
		}
	}
	return values
}

// ReadBodyUpTo is ReadBody with a limit of the route's own, in bytes.
func (r *Context) ReadBodyUpTo(limit int64) (string, error) { return r.readBody(limit) }

// HoldMore counts memory that the handler makes of the body, such as an unpacked archive, until the
// request ends. The error is a registry.ErrOverloaded.
func (r *Context) HoldMore(bytes int64) error { return r.hold(r.held + budget.Free + bytes) }

// DropBody forgets the parameters and gives back the memory of the body. A handler calls it before it
// waits for long, and keeps no part of them.
func (r *Context) DropBody() {
	r.Params.reset()
	r.Out = nil
	r.letGo()
}

// Building runs build, which makes and sends a response of about some bytes, and counts them meanwhile
// in the memory of responses. It is budget.ErrAnswers, and build is not run, when that is used up.
func (r *Context) Building(bytes int, build func() error) (err error) {
	if refused := r.sending(bytes, func() { err = build() }); refused != nil {
		return refused
	}
	return err
}

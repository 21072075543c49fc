package request

import (
	"io"
	"mime"
	"mime/multipart"
	"net/http"
	"strings"
)

// Neither error repeats the body, which may hold a secret.
var (
	errNoJSONObject = Illegal("the body must be a JSON object")
	errNoMultipart  = Illegal("the body must be a complete multipart form")
)

// The limits of one part's header, in bytes and lines. Clients send two or three short lines.
const maxPartHeader, maxPartHeaderLines = 16 << 10, 16

// ReadLargeParams is ReadParams for routes that carry documents, with their own limits in bytes for a
// form and for a multipart form. Each part of the latter is a parameter, files too. A body of any other
// type is left to the handler.
func (r *Context) ReadLargeParams(maxForm, maxMultipart int64) error {
	req := r.Gin.Request
	if err := r.ReadQuery(); err != nil {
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
	if err != nil {
		return err
	}
	return r.recode()
}

func (r *Context) parseBody(limit int64, parse func(string) error) error {
	text, err := r.readBody(limit)
	if err != nil {
		return err
	}
	if err := r.HoldMore(int64(len(text))); err != nil { // for the decoded values
		return err
	}
	return parse(text)
}

func (p *Params) parseMultipart(text, contentType string) error {
	_, options, err := mime.ParseMediaType(contentType)
	if err != nil {
		return errNoMultipart
	}
	source := &io.LimitedReader{R: strings.NewReader(text)}
	parts := multipart.NewReader(source, options["boundary"])
	// All values share one buffer, which the body's size bounds.
	var values strings.Builder
	values.Grow(len(text))
	for piece := make([]byte, firstRead); ; {
		source.N = maxPartHeader
		part, err := parts.NextRawPart()
		source.N = int64(len(text))
		switch {
		case err == io.EOF: // a body that ends early gives a wrapped one
			return nil
		case len(p.list) == maxParams:
			return errTooManyParams
		case err != nil:
			return errNoMultipart
		case headerLines(part) > maxPartHeaderLines:
			return errNoMultipart
		}
		start := values.Len()
		if _, err := io.CopyBuffer(&values, part, piece); err != nil {
			return errNoMultipart
		}
		p.list = append(p.list, param{part.FormName(), values.String()[start:]})
	}
}

func headerLines(part *multipart.Part) (n int) {
	for _, values := range part.Header {
		n += len(values)
	}
	return n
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

// DropBody forgets the parameters and gives back the memory of the body. A handler calls it before it
// waits for long, and keeps no part of them.
func (r *Context) DropBody() {
	r.Params.reset()
	r.Out = nil
	r.letGo()
}

package rest

import (
	"cmp"
	"context"
	"io"
	"maps"
	"mime"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humago"

	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
)

const typeJSON = "application/json"

// commonParams are accepted on every route.
var commonParams = []string{"accessToken", "consistency", "minIndex", "reason"}

// decoder decodes and validates the requests of one endpoint. It is the huma.Adapter of an API
// with that one operation, and is safe for concurrent use.
type decoder struct {
	http.Handler // required of an Adapter, never called
	op           *huma.Operation
	run          func(huma.Context)
	params       []string
	conditional  bool
	otherParams  bool
	maxBody      int64
}

func newDecoder(e Endpoint) *decoder {
	d := &decoder{maxBody: e.MaxBody, otherParams: e.OtherParams}
	api := huma.NewAPI(huma.Config{
		OpenAPI:      &huma.OpenAPI{},
		Formats:      formats,
		Transformers: []huma.Transformer{keepFailure},
	}, d)
	// The body is in memory, and within bounds, before huma sees it.
	e.register(api, huma.Operation{Method: e.Method, Path: e.Path, MaxBodyBytes: -1, BodyReadTimeout: -1})
	return d
}

// Handle implements huma.Adapter.
func (d *decoder) Handle(op *huma.Operation, run func(huma.Context)) {
	d.op, d.run = op, run
	for _, p := range op.Parameters {
		d.conditional = d.conditional || p.Name == "If-Match"
		if p.In == "query" {
			d.params = append(d.params, p.Name)
		}
	}
	d.params = append(d.params, commonParams...)
}

func (d *decoder) decode(r *request.Context) (input any, err error) {
	result := &decoding{}
	req := r.Gin.Request.WithContext(context.WithValue(r.Context(), decodingKey{}, result))
	if err := d.checkQuery(req.URL.RawQuery); err != nil {
		return nil, err
	}
	if condition := req.Header.Get("If-Match"); condition != "" && !d.conditional {
		return nil, registry.Invalid("If-Match", condition, "this route takes no condition")
	}
	var body string
	if d.op.RequestBody != nil {
		if body, err = jsonBody(r, d.maxBody); err != nil {
			return nil, err
		}
		req.Header.Set("Content-Type", typeJSON) // huma does not know all valid spellings
		req.Body = io.NopCloser(strings.NewReader(body))
	}
	if err := decodeWithin(r, body, func() { d.run(humago.NewContext(d.op, req, discard{})) }); err != nil {
		return nil, err
	}
	return result.input, result.err
}

// checkQuery refuses unknown parameters: a misspelled one would select the wrong thing silently.
// It also refuses invalid UTF-8, which the audit log and the responses would replace.
func (d *decoder) checkQuery(raw string) error {
	query, err := url.ParseQuery(raw)
	if err != nil {
		return Errorf(apiv1.CodeInvalid, "malformed query: %v", err)
	}
	for _, name := range slices.Sorted(maps.Keys(query)) {
		known := slices.Contains(d.params, name)
		if known && !utf8.ValidString(query.Get(name)) {
			return &apiv1.Error{Code: apiv1.CodeInvalid, Field: name, Message: name + ": invalid UTF-8"}
		}
		if !known && !d.otherParams {
			name = request.Shorten(name)
			return &apiv1.Error{Code: apiv1.CodeInvalid, Field: name,
				Message: "unknown parameter " + name + "; this route takes " + strings.Join(d.params, ", ")}
		}
	}
	if reason := query.Get("reason"); len(reason) > maxReason {
		return registry.TooLong("reason", reason, maxReason)
	}
	return nil
}

// jsonBody reads the body. It insists on the media type, which no HTML form can send.
func jsonBody(r *request.Context, limit int64) (string, error) {
	if r.Gin.Request.ContentLength == 0 {
		return "", nil
	}
	if media, _, _ := mime.ParseMediaType(r.Gin.GetHeader("Content-Type")); media != typeJSON {
		return "", Errorf(apiv1.CodeMediaType, "send the body with Content-Type: application/json")
	}
	if limit == 0 {
		return r.ReadBody()
	}
	return r.ReadBodyUpTo(limit)
}

// decoding receives what huma made of one request.
type decoding struct {
	input any
	err   error
}

type decodingKey struct{}

func decodingOf(ctx context.Context) *decoding { return ctx.Value(decodingKey{}).(*decoding) }

// keepFailure takes the error that huma is about to write. It repeats no value of a body, which
// may hold a password.
func keepFailure(ctx huma.Context, _ string, v any) (any, error) {
	model := v.(*huma.ErrorModel)
	var err error = &apiv1.Error{Code: apiv1.CodeInvalid, Field: "body", Message: model.Detail}
	if len(model.Errors) > 0 {
		first := model.Errors[0]
		place, field, found := strings.Cut(request.Shorten(first.Location), ".")
		if !found {
			field = place
		}
		problem, key, _ := strings.Cut(first.Message, beforeKey)
		field = cmp.Or(key, field)
		err = &apiv1.Error{Code: apiv1.CodeInvalid, Field: field, Message: field + ": " + request.Shorten(problem)}
		if value := ctx.Query(field); place == "query" && value != "" {
			err = registry.Invalid(field, value, first.Message)
		}
	}
	decodingOf(ctx.Context()).err = err
	return struct{}{}, nil
}

// discard is the http.ResponseWriter that huma gets.
type discard struct{}

func (discard) Header() http.Header         { return http.Header{} }
func (discard) Write(b []byte) (int, error) { return len(b), nil }
func (discard) WriteHeader(int)             {}

// Package rest turns typed handlers into routes of the native API and into its OpenAPI document.
// huma derives the schemas and decodes requests; the middleware of httpapi does the rest, as for
// every other route. Reflection waits until an endpoint is first used, so building a server is
// cheap. The package starts no goroutines.
package rest

import (
	"context"
	"iter"
	"net/http"
	"reflect"
	"sync"

	"github.com/danielgtaylor/huma/v2"

	"github.com/rollcall-io/rollcall/httpapi/internal/jsonarray"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// Op describes an operation.
type Op struct {
	// ID is the operationId; Path follows apiv1.Prefix and has no parameters.
	ID, Method, Path string
	// Tag groups operations in the document; Summary is one line about this one.
	Tag, Summary string
	// Access is checked before the input is decoded. An input that embeds ServiceRef also needs
	// the permission for that service: to write when Access.Writes is set, else to read.
	Access request.Access
	// Produces is the media type of an answer that is not JSON.
	Produces string
	// Redirects says that a success is 303, without a body.
	Redirects bool
	// OtherParams says that unknown query parameters are ignored, for a URL that another system builds.
	OtherParams bool
	// Consumes is the media type of a body that the handler reads, and bounds, itself.
	Consumes string
	// MaxBody, unless 0, replaces the server's limit of a JSON body, for one that holds documents.
	MaxBody int64
}

// Get describes a GET operation.
func Get(path, id, summary string, a request.Access) Op {
	return Op{ID: id, Method: http.MethodGet, Path: path, Summary: summary, Access: a}
}

// Put describes a PUT operation.
func Put(path, id, summary string, a request.Access) Op {
	return Op{ID: id, Method: http.MethodPut, Path: path, Summary: summary, Access: a}
}

// Post describes a POST operation.
func Post(path, id, summary string, a request.Access) Op {
	return Op{ID: id, Method: http.MethodPost, Path: path, Summary: summary, Access: a}
}

// Delete describes a DELETE operation.
func Delete(path, id, summary string, a request.Access) Op {
	return Op{ID: id, Method: http.MethodDelete, Path: path, Summary: summary, Access: a}
}

// Endpoint is an operation with its types and its handler.
type Endpoint struct {
	Op
	register func(huma.API, huma.Operation)
	answer   reflect.Type           // nil without a JSON answer
	handle   func(*Call, any) error // nil when a route of httpapi serves it
}

// JSON makes an endpoint that answers 200 with what h returns. I is a huma input struct: tagged
// parameters and an optional field Body. Slices and maps that O requires must not be nil.
func JSON[I, O any](op Op, h func(*Call, *I) (O, error)) Endpoint {
	e := Described[I, O](op)
	e.handle = func(c *Call, in any) error {
		out, err := h(c, in.(*I))
		if err != nil {
			return err
		}
		return Write(c.Request, http.StatusOK, out)
	}
	return e
}

// Array makes an endpoint that answers a JSON array item by item, for a list that cannot be paged: its memory does
// not grow with its length. The handler may fail before the first item.
func Array[I, O any](op Op, h func(*Call, *I) (iter.Seq[O], error)) Endpoint {
	e := Stream(op, func(c *Call, in *I) error {
		items, err := h(c, in)
		if err != nil {
			return err
		}
		return jsonarray.Write(c.Request, items)
	})
	e.answer = reflect.TypeFor[[]O]()
	return e
}

// Stream makes an endpoint whose handler writes its own answer, of the type op.Produces. An error
// after the first byte aborts the connection, so the client cannot take a part for the whole.
func Stream[I any](op Op, h func(*Call, *I) error) Endpoint {
	return Endpoint{Op: op, register: register[I], handle: func(c *Call, in any) error {
		err := h(c, in.(*I))
		if err != nil && c.Request.Gin.Writer.Written() {
			panic(http.ErrAbortHandler)
		}
		return err
	}}
}

// Described puts a route that is served elsewhere into the document.
func Described[I, O any](op Op) Endpoint {
	return Endpoint{Op: op, register: register[I], answer: reflect.TypeFor[O]()}
}

// Tagged sets the tag of endpoints.
func Tagged(tag string, endpoints ...Endpoint) []Endpoint {
	for i := range endpoints {
		endpoints[i].Tag = tag
	}
	return endpoints
}

// register gives huma a handler that only hands the decoded input back.
func register[I any](api huma.API, op huma.Operation) {
	huma.Register(api, op, func(ctx context.Context, in *I) (*struct{}, error) {
		decodingOf(ctx).input = in
		return nil, nil
	})
}

// Routes returns the routes of endpoints and of the document that describes them.
func Routes(env *Env, endpoints []Endpoint) []request.Route {
	if len(endpoints) == 0 {
		return nil
	}
	var routes []request.Route
	for _, e := range withDocument(endpoints) {
		if e.handle != nil {
			routes = append(routes, request.Route{
				Method: e.Method, Path: apiv1.Prefix + e.Path, Access: e.Access, Handler: e.serve(env), Dialect: request.DialectNative})
		}
	}
	return routes
}

func (e Endpoint) serve(env *Env) func(*request.Context) error {
	decoder := sync.OnceValue(func() *decoder { return newDecoder(e) })
	return func(r *request.Context) error {
		in, err := decoder().decode(r)
		if err != nil {
			return err
		}
		if list, ok := in.(pagedInput); ok {
			list.paidBy(r)
		}
		c := &Call{Context: r.Context(), Request: r, env: env}
		if err := c.admit(in, e.Access.Writes); err != nil {
			return err
		}
		return e.handle(c, in)
	}
}

package rest

import (
	"encoding/json"
	"net/http"
	"reflect"
	"slices"
	"sync"

	"github.com/danielgtaylor/huma/v2"

	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// withDocument adds the endpoint that serves the OpenAPI document.
func withDocument(endpoints []Endpoint) (all []Endpoint) {
	text := sync.OnceValues(func() ([]byte, error) { return json.MarshalIndent(document(all), "", " ") })
	e := Described[struct{}, map[string]any](Get("/openapi.json", "getOpenAPI", "Get this document", request.Probe))
	e.handle = func(c *Call, _ any) error {
		body, err := text()
		if err != nil {
			return err
		}
		return c.Request.Write(http.StatusOK, request.TypeJSON, body)
	}
	return slices.Concat(endpoints, Tagged("cluster", e))
}

func document(endpoints []Endpoint) *huma.OpenAPI {
	doc := &huma.OpenAPI{
		Info: &huma.Info{Title: "rollcall", Version: "1", Description: "The native API of the service registry."},
		Components: &huma.Components{Parameters: sharedParams(), SecuritySchemes: map[string]*huma.SecurityScheme{
			"token": {Type: "http", Scheme: "bearer", Description: "From POST /api/v1/login."},
			"basic": {Type: "http", Scheme: "basic"},
		}},
		Security: []map[string][]string{{"token": {}}, {"basic": {}}},
	}
	last := &decoder{}
	api := huma.NewAPI(huma.Config{OpenAPI: doc}, last)
	schemas := doc.Components.Schemas
	doc.Components.Responses = map[string]*huma.Response{"Error": {
		Description: "The request failed.",
		Content:     content(schemas, reflect.TypeFor[apiv1.ErrorResponse](), ""),
	}}
	for _, e := range endpoints {
		e.register(api, huma.Operation{
			OperationID: e.ID, Method: e.Method, Path: apiv1.Prefix + e.Path, Summary: e.Summary, Tags: []string{e.Tag}})
		e.complete(last.op, schemas)
	}
	// huma's own error format never reaches a client, and handlers send [] for an empty list.
	delete(schemas.Map(), "ErrorModel")
	delete(schemas.Map(), "ErrorDetail")
	for _, s := range schemas.Map() {
		for _, p := range s.Properties {
			p.Nullable = p.Nullable && p.Type != huma.TypeArray
		}
	}
	return doc
}

// complete adds to an operation what its input type does not tell.
func (e Endpoint) complete(op *huma.Operation, schemas huma.Registry) {
	op.Responses = map[string]*huma.Response{
		"200":     {Description: "OK", Content: content(schemas, e.answer, e.Produces)},
		"default": {Ref: "#/components/responses/Error"},
	}
	if e.Redirects {
		delete(op.Responses, "200")
		op.Responses["303"] = &huma.Response{Description: "See Other"}
	}
	if e.Consumes != "" {
		op.RequestBody = &huma.RequestBody{Required: true, Content: content(schemas, nil, e.Consumes)}
	}
	share := func(name string) {
		if !slices.ContainsFunc(op.Parameters, func(p *huma.Param) bool { return p.Name == name }) {
			op.Parameters = append(op.Parameters, &huma.Param{Ref: "#/components/parameters/" + name})
		}
	}
	if e.Access.State == request.NeedConsistent {
		share("minIndex")
		share("consistency")
	}
	if e.Access.Writes {
		share("reason")
	}
	switch e.Access.Right {
	case request.RightNone:
		op.Security = []map[string][]string{{}}
	case request.RightAdmin:
		op.Description = "For administrators."
	}
}

// content describes a body: JSON of type t, bytes of another media type, or either.
func content(schemas huma.Registry, t reflect.Type, other string) map[string]*huma.MediaType {
	media := map[string]*huma.MediaType{}
	if t != nil {
		media[typeJSON] = &huma.MediaType{Schema: schemas.Schema(t, true, "")}
	}
	if other != "" {
		media[other] = &huma.MediaType{Schema: &huma.Schema{Type: huma.TypeString, Format: "binary"}}
	}
	return media
}

func sharedParams() map[string]*huma.Param {
	return map[string]*huma.Param{
		"minIndex": {Name: "minIndex", In: "query", Description: "Wait until this node has applied this log index.",
			Schema: &huma.Schema{Type: huma.TypeInteger, Minimum: new(0.0)}},
		"consistency": {Name: "consistency", In: "query", Description: "A linearizable read needs a leader.",
			Schema: &huma.Schema{Type: huma.TypeString, Enum: []any{"local", "linearizable"}}},
		"reason": {Name: "reason", In: "query", Description: "Why the change is made, for the audit log.",
			Schema: &huma.Schema{Type: huma.TypeString, MaxLength: new(maxReason)}},
	}
}

package message

import (
	"bytes"
	"encoding/json"
	"strconv"

	"github.com/rollcall-io/rollcall/internal/grpcapi/payload"
)

// Result codes, and error codes for what went wrong.
const (
	CodeSuccess = 200
	CodeFail    = 500

	ErrorStarting     = 300 // the node is not ready
	ErrorUnregistered = 301 // the connection is not known: clients make a new one
	ErrorNoHandler    = 302 // unknown type
	ErrorInvalid      = 400
	ErrorDenied       = 403
	ErrorServer       = 500
	ErrorBadBody      = 502
	ErrorPatterns     = 50310 // too many patterns are watched
	ErrorMatches      = 50311 // a pattern matches too many services
)

// Result is what every answer has.
type Result struct {
	ResultCode int    `json:"resultCode"`
	ErrorCode  int    `json:"errorCode"`
	Message    string `json:"message,omitempty"`
	Success    bool   `json:"success"`
}

// Done is the result of what went well.
func Done() Result { return Result{ResultCode: CodeSuccess, Success: true} }

// Failed is the result of what went wrong. The result code is 500 whatever the error.
func Failed(code int, text string) Result {
	return Result{ResultCode: CodeFail, ErrorCode: code, Message: text}
}

// ServerCheckResponse tells the client its connection and whether the node negotiates.
type ServerCheckResponse struct {
	Result
	ConnectionID              string `json:"connectionId"`
	SupportAbilityNegotiation bool   `json:"supportAbilityNegotiation"`
}

// InstanceResponse answers all requests that publish; Type repeats the request's.
type InstanceResponse struct {
	Result
	Type string `json:"type"`
}

// ServiceListResponse holds a page of plain names and the number of all of them.
type ServiceListResponse struct {
	Result
	Count        int   `json:"count"`
	ServiceNames Names `json:"serviceNames"`
}

// Names is a list that is never null.
type Names []string

// MarshalJSON writes an empty list for none.
func (n Names) MarshalJSON() ([]byte, error) {
	if n == nil {
		return []byte("[]"), nil
	}
	return json.Marshal([]string(n))
}

// Answer is a payload of the given type with body as JSON. It is for the plain types of
// this package, which always encode.
func Answer(kind string, body any) *payload.Payload {
	var b bytes.Buffer
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	if err := e.Encode(body); err != nil {
		return Error(ErrorServer, "encode "+kind+": "+err.Error())
	}
	return &payload.Payload{Type: kind, Body: bytes.TrimRight(b.Bytes(), "\n")}
}

// Error is an ErrorResponse: what clients try again, at once or on a new connection.
func Error(code int, text string) *payload.Payload {
	return Answer(TypeError, Failed(code, text))
}

// Typed is the failure of a request in an answer of its own type: what clients don't try
// again. For a type without an answer it is an ErrorResponse.
func Typed(request string, code int, text string) *payload.Payload {
	kind, known := Answers[request]
	if !known {
		return Error(code, text)
	}
	switch request {
	case TypeInstance, TypePersistentInstance, TypeBatchInstance:
		return Answer(kind, InstanceResponse{Result: Failed(code, text)})
	case TypeServiceList:
		return Answer(kind, ServiceListResponse{Result: Failed(code, text)})
	}
	return Answer(kind, Failed(code, text))
}

// List is an answer that carries a service: list is a ServiceInfo as JSON, which is shared
// and not copied. text is the message, "" for none.
func List(request, text string, list []byte) *payload.Payload {
	head := `{"resultCode":200,"errorCode":0,`
	if text != "" {
		head += `"message":` + strconv.Quote(text) + `,`
	}
	return &payload.Payload{
		Type: Answers[request], Body: []byte(head + `"success":true,"serviceInfo":`),
		More: [][]byte{list, listEnd},
	}
}

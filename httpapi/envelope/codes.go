package envelope

import (
	"net/http"

	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/config/airegistry"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// Codes of the open API.
const (
	CodeMissing          = 10000
	CodeDenied           = 10001
	CodeInvalid          = 20002
	CodeMediaType        = 20003
	CodeNotFound         = 20004
	CodeConflict         = 20005
	CodeTooManyGrays     = 20010
	CodeServiceName      = 21000
	CodeWeight           = 21001
	CodeMetadata         = 21002
	CodeInstance         = 21004
	CodeSelector         = 21006
	CodeServiceExists    = 21007
	CodeServiceNotExist  = 21008
	CodeServiceDelete    = 21009
	CodeNamespaceIllegal = 22000
	CodeNamespaceMissing = 22001
	CodeNamespaceExists  = 22002
	CodeIllegalState     = 23000
	CodeServer           = 30000
)

var messages = map[int]string{
	CodeMissing: "parameter missing", CodeDenied: "access denied", CodeInvalid: "parameter validate error",
	CodeMediaType: "MediaType Error", CodeNotFound: "resource not found", CodeServiceName: "service name error",
	CodeWeight: "weight error", CodeMetadata: "instance metadata error", CodeInstance: "instance error",
	CodeSelector: "selector error", CodeServiceExists: "service already exist",
	CodeServiceNotExist: "service not exist", CodeServiceDelete: "service delete failure",
	CodeNamespaceIllegal: "illegal namespace", CodeNamespaceExists: "namespace already exist",
	CodeIllegalState:     "illegal state",
	CodeNamespaceMissing: "namespace not exist", CodeServer: "server error",
	CodeConflict: "resource conflict", CodeTooManyGrays: "config gray version version over max count",

	airegistry.CodeNoServer: "MCP server not found", airegistry.CodeNoServerVersion: "MCP server version not found",
	airegistry.CodeVersionExists: "MCP server version has existed", airegistry.CodeNoService: "MCP server ref endpoint service not found",
	airegistry.CodeNoAgent: "Agent not found", airegistry.CodeNoAgentVersion: "Agent version not found",
}

// Fields gives the code for a refused value by the name of its parameter.
var Fields = map[string]int{
	"serviceName": CodeServiceName, "weight": CodeWeight, "metadata": CodeMetadata, "selector": CodeSelector,
	registry.KeyBeatTimeout: CodeMetadata, registry.KeyDeleteTimeout: CodeMetadata,
}

// Failure is an error of the open API with its own code.
func Failure(status, code int, data string) error {
	return &request.Error{Status: status, Code: code, Text: data}
}

// Missing refuses a form without a required parameter; kind is its Java type.
func Missing(name, kind string) error {
	return Failure(http.StatusBadRequest, CodeMissing, "Required parameter '"+name+"' type "+kind+" is not present")
}

// Unbound is a missing parameter of a route that binds by annotation.
func Unbound(name string) error {
	return Failure(http.StatusBadRequest, CodeMissing,
		"Required request parameter '"+name+"' for method parameter type String is not present")
}

// codeOf is the code of an error that brings none.
func codeOf(e *request.Error) int {
	switch {
	case e.Code != 0:
		return e.Code
	case e.Status == http.StatusNotFound:
		return CodeNotFound
	case e.Status == http.StatusForbidden:
		return CodeDenied
	case e.Status == http.StatusUnsupportedMediaType:
		return CodeMediaType
	case e.Status < http.StatusInternalServerError:
		return CodeInvalid
	}
	return CodeServer
}

// BadParam is a refusal of the format check before the handlers: a line of plain text.
func BadParam(text string) error {
	return &request.Error{Status: http.StatusBadRequest, Text: text + "\r\n", Bare: true, Plain: true}
}

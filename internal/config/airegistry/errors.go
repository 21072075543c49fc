package airegistry

import (
	"errors"
	"fmt"
	"net/http"

	"github.com/rollcall-io/rollcall/internal/registry"
)

// NotServed is the refusal of all other parts of Nacos' AI registry.
const NotServed = "rollcall does not serve this part of the AI registry (prompts, skills, agent specifications, drafts, the agent API of Nacos 3.3, " +
	"the client and console routes); it has MCP servers and agent cards over gRPC and /v3/admin/ai"

// The codes of Nacos for an Error.
const (
	codeMissing  = 10000
	codeInvalid  = 20002
	codeConflict = 20005
	codeServer   = 30000

	CodeNoServer        = 50000
	CodeNoServerVersion = 50001
	CodeVersionExists   = 50002
	CodeNoService       = 50003
	CodeNoAgent         = 50100
	CodeNoAgentVersion  = 50101
)

// Error is a refusal that a repeated request would get again.
type Error struct {
	// Status is that of HTTP, and the errorCode over gRPC. Code goes into the envelope.
	Status, Code int
	Text         string
}

func (e *Error) Error() string { return e.Text }

func missing(field string) error {
	return &Error{http.StatusBadRequest, codeMissing, "Required parameter '" + field + "' is not present"}
}

func invalid(format string, args ...any) error {
	return &Error{http.StatusBadRequest, codeInvalid, fmt.Sprintf(format, args...)}
}

func notFound(code int, format string, args ...any) error {
	return &Error{http.StatusNotFound, code, fmt.Sprintf(format, args...)}
}

func conflict(code int, format string, args ...any) error {
	return &Error{http.StatusConflict, code, fmt.Sprintf(format, args...)}
}

// damaged is for a key that was changed as an ordinary configuration.
func damaged(key fmt.Stringer) error {
	return &Error{http.StatusInternalServerError, codeServer,
		fmt.Sprintf("the configuration %s is missing or damaged; roll it back, or update this version", key)}
}

func absent(err error) bool {
	e, is := errors.AsType[*Error](err)
	return is && e.Status == http.StatusNotFound
}

// referenceDenied names the service, since the caller does have the permission for the MCP server.
type referenceDenied struct {
	cause error
	key   registry.ServiceKey
	write bool
}

func (d referenceDenied) Unwrap() error { return d.cause }

func (d referenceDenied) Error() string {
	action := "read"
	if d.write {
		action = "write"
	}
	return fmt.Sprintf("%v this needs the permission to %s the service %s, which the MCP server refers to", d.cause, action, d.key)
}

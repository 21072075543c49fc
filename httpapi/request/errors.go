package request

import (
	"context"
	"errors"
	"net/http"

	"github.com/rollcall-io/rollcall/internal/registry"
)

// Error is an error as it goes over the wire. It is an error itself, so that a handler
// can return one with the text that Nacos has for its route.
type Error struct {
	// Status is the status code.
	Status int
	// Text is what the client is told.
	Text string
	// code is that of the open API; 0 means the one that goes with the status.
	Code int
	// bare leaves out the `caused: …;` of the façade's errors.
	Bare bool
	// plain leaves out the envelope of the open API.
	Plain bool
	// retry adds Retry-After: 1.
	Retry bool
	// closing ends the connection after the answer.
	Closing bool
	// Page sends Text in Spring Boot's error page.
	Page bool
	// Nacos2, unless nil, replaces the error on a v1 naming route that follows Nacos 2.
	Nacos2 *Error
}

// Error is the text.
func (e *Error) Error() string { return e.Text }

// Illegal is what Nacos answers to an illegal argument: 400.
func Illegal(text string) error { return &Error{Status: http.StatusBadRequest, Text: text} }

// Failed is what Nacos 1.4 answers to its own exceptions, whatever code they carry: 500.
func Failed(text string) error { return &Error{Status: http.StatusInternalServerError, Text: text} }

// Raised is an exception of Nacos that carries a status. Nacos 2 responds with that status, and 1.4 with 500.
func Raised(status int, text string) error { return InNacos2(Failed(text), status, text) }

// InNacos2 returns err with the status and text that the v1 naming routes of Nacos 2 have for it.
// Anything but an *Error is returned as it is.
func InNacos2(err error, status int, text string) error {
	e, ok := errors.AsType[*Error](err)
	if !ok {
		return err
	}
	both := *e
	both.Nacos2 = &Error{Status: status, Text: text, Bare: true}
	return &both
}

// unbound refuses a request without a parameter that Nacos binds by annotation; kind is its Java type.
func unbound(name, kind string) error {
	return InNacos2(Failed("Required request parameter '"+name+"' for method parameter type "+kind+" is not present"),
		http.StatusBadRequest, "Parameter '"+name+"' is missing")
}

// Missing is the refusal of a request without a parameter that it needs.
func Missing(name string) error { return Illegal("Param '" + name + "' is required.") }

func notNumber(text string) error { return Illegal("For input string: \"" + Shorten(text) + "\"") }

// maxEcho bounds what an error repeats of the request.
const maxEcho = 512

// Shorten is s cut to what an error repeats of a request.
func Shorten(s string) string {
	if len(s) <= maxEcho {
		return s
	}
	return s[:maxEcho-3] + "..."
}

// LateRead is 504 for a wait for the current state whose deadline passed: that of a read that
// asked for it, or of a write that depends on it.
func LateRead(err error, text string) error {
	if errors.Is(err, registry.ErrTimeout) || errors.Is(err, context.DeadlineExceeded) {
		return &Error{Status: http.StatusGatewayTimeout, Text: text}
	}
	return err
}

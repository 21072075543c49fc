package request

import (
	"context"
	"errors"
	"net/http"

	"github.com/rollcall-io/rollcall/registry"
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
}

// Error is the text.
func (e *Error) Error() string { return e.Text }

// Illegal is what Nacos answers to an illegal argument: 400.
func Illegal(text string) error { return &Error{Status: http.StatusBadRequest, Text: text} }

// Failed is what Nacos 1.4 answers to its own exceptions, whatever code they carry: 500.
func Failed(text string) error { return &Error{Status: http.StatusInternalServerError, Text: text} }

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

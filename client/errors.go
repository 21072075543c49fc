package client

import (
	"github.com/rollcall-io/rollcall/client/internal/nacosapi"
	"github.com/rollcall-io/rollcall/client/internal/naming"
)

// Errors that callers match with errors.Is: what is returned wraps them.
var (
	// ErrClosed: the client, or the followed service, has been closed. It stays so.
	ErrClosed = naming.ErrClosed
	// ErrNoInstance: the service has no instance that may get traffic, or nothing is known
	// of it yet. It may pass.
	ErrNoInstance = naming.ErrNoInstance
	// ErrUnavailable: no server gave an answer to count on before the deadline, that of
	// the context or Options.Timeout. It matches the context's error too when that ended
	// the call, and may match the *ServerError of the last answer.
	ErrUnavailable = naming.ErrUnavailable
	// ErrPending: what was asked for has not happened, as far as is known, and goes on in
	// the background until it does; Registrations shows how far it is.
	ErrPending = naming.ErrPending
	// ErrUnknown: the instance is not registered by this client.
	ErrUnknown = naming.ErrUnknown
	// ErrAbsent: a server has said that the configuration does not exist. An outage is never
	// reported as this.
	ErrAbsent = naming.ErrAbsent
	// ErrConflict: SwapConfig found another content, and changed nothing.
	ErrConflict = naming.ErrConflict
	// ErrOutcomeUnknown: a write of a configuration may have taken effect, or may still do so, and was
	// not repeated. Read before you write again. It comes together with ErrUnavailable or ErrClosed.
	ErrOutcomeUnknown = naming.ErrOutcomeUnknown
)

// InvalidError is a value that the client refuses before it asks a server, with the Field,
// the Value as text and the Reason. It comes as a pointer, for errors.As.
type InvalidError = naming.InvalidError

// ServerError is an answer that is no success: any status but 200, and whatever is not
// "ok" where that is the only good answer, for which Status is 502. It has the Op
// (register, deregister, beat, list, watch, names, status, login, wait, config_read,
// config_publish, config_delete or config_listen), the Server's URL, the
// Status of HTTP and the beginning of the Text. Its method Refused tells whether asking
// again gives the same. It comes as a pointer, for errors.As.
type ServerError = nacosapi.ServerError

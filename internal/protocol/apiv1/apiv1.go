// Package apiv1 holds the wire types of the native API, which docs/api.md describes. The server
// derives its OpenAPI document from these types and their tags; the command line decodes into
// them. The package imports only the standard library and starts no goroutines.
package apiv1

import (
	"fmt"
	"time"
)

// Prefix begins the path of every route.
const Prefix = "/api/v1"

// Page is one part of a list.
type Page[T any] struct {
	Items []T    `json:"items"`
	Total int    `json:"total" doc:"Number of items that match the filters, on all pages."`
	Next  string `json:"next,omitempty" doc:"Cursor of the next page; absent on the last page."`
}

// Feed is one part of a history, newest first.
type Feed[T any] struct {
	Items []T    `json:"items"`
	Next  string `json:"next,omitempty" doc:"Cursor of older items; absent when there are none."`
}

// Result is the answer to a change.
type Result struct {
	Index   uint64 `json:"index" doc:"Log index of the change. Pass it as minIndex to read it at any node."`
	Changed bool   `json:"changed" doc:"False when the state already was as requested."`
}

// Duration is a time.Duration that travels as text, such as "15s" or "1h30m".
type Duration time.Duration

// Millis is the Duration of ms milliseconds.
func Millis(ms int64) Duration { return Duration(time.Duration(ms) * time.Millisecond) }

// String formats d as time.Duration does.
func (d Duration) String() string { return time.Duration(d).String() }

// MarshalText implements encoding.TextMarshaler.
func (d Duration) MarshalText() ([]byte, error) { return []byte(d.String()), nil }

// UnmarshalText accepts what time.ParseDuration accepts.
func (d *Duration) UnmarshalText(text []byte) error {
	parsed, err := time.ParseDuration(string(text))
	if err != nil {
		return fmt.Errorf("%.40q is not a duration such as 15s or 1h30m", text)
	}
	*d = Duration(parsed)
	return nil
}

// Time converts milliseconds since 1970 to UTC. 0 becomes the zero time, which answers omit.
func Time(ms int64) time.Time {
	if ms == 0 {
		return time.Time{}
	}
	return time.UnixMilli(ms).UTC()
}

// ErrorResponse is the body of every answer with a status of 400 or more.
type ErrorResponse struct {
	Error Error `json:"error"`
}

// Error says why a request failed.
type Error struct {
	Code     string `json:"code" doc:"Stable name of the failure, such as not_found."`
	Message  string `json:"message" doc:"Explanation for people."`
	Field    string `json:"field,omitempty" doc:"The parameter or body field at fault."`
	Cause    string `json:"cause,omitempty" doc:"Narrows the code, if present. unsupported: a member or the feature level is too old. admin_login: administration from this address needs a login. role_kept: the binding is gone, but a group still gives the role. Others name everyday refusals, such as user_exists or too_long."`
	Value    string `json:"value,omitempty" doc:"With a cause: what the field had, perhaps shortened."`
	Argument string `json:"argument,omitempty" doc:"With a cause: the limit, count or name that the message has, such as 128 for too_long."`
	Line     int    `json:"line,omitempty" doc:"Of a syntax error, from 1."`
	Column   int    `json:"column,omitempty" doc:"Of a syntax error, from 1, in characters."`
}

// Error returns the message.
func (e *Error) Error() string { return e.Message }

// Retryable reports whether the request had no effect and may succeed later or at another node.
func (e *Error) Retryable() bool {
	switch e.Code {
	case CodeNoLeader, CodeNotReady, CodeOverloaded, CodeUnavailable, CodeTimeout:
		return true
	}
	return false
}

// The values of Error.Cause, beside those of registry.Cause.
const (
	CauseUnsupported      = "unsupported"
	CauseAdminLogin       = "admin_login"
	CauseRoleKept         = "role_kept"
	CauseWrongPassword    = "wrong_password"
	CauseWrongOldPassword = "wrong_old_password"
	CauseLoginEnded       = "login_ended"
	CauseNotPermitted     = "not_permitted"
)

// The values of Error.Code, each with its HTTP status.
const (
	CodeInvalid            = "invalid"                // 400
	CodeSyntax             = "syntax"                 // 400: a configuration does not parse
	CodeUnauthenticated    = "unauthenticated"        // 401
	CodeForbidden          = "forbidden"              // 403
	CodeNotFound           = "not_found"              // 404
	CodeMethodNotAllowed   = "method_not_allowed"     // 405
	CodeExists             = "already_exists"         // 409
	CodeConflict           = "conflict"               // 409
	CodePreconditionFailed = "precondition_failed"    // 412
	CodeTooLarge           = "too_large"              // 413
	CodeMediaType          = "unsupported_media_type" // 415
	CodeInternal           = "internal"               // 500
	CodeNoLeader           = "no_leader"              // 503
	CodeNotReady           = "not_ready"              // 503
	CodeOverloaded         = "overloaded"             // 503
	CodeUnavailable        = "unavailable"            // 503: stopping, disk full, or an older member
	CodeOutcomeUnknown     = "outcome_unknown"        // 503: the change may or may not take effect
	CodeTimeout            = "timeout"                // 504
)

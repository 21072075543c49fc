package api

import (
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

var (
	// ErrUnavailable says that no node could serve a request. Nothing was changed.
	ErrUnavailable = errors.New("the cluster is unavailable")
	// ErrOutcomeUnknown says that a write reached a node and may or may not take effect.
	ErrOutcomeUnknown = errors.New("outcome unknown")
)

// Error is an answer with a status of 300 or more. Code is empty if the answer is not an
// error of the API, such as the page of a proxy.
type Error struct {
	Status               int
	Code, Message, Field string
	// Cause narrows the code; see apiv1.Error.
	Cause string
	// Remote says that the node asks this caller for a login, but not its own machine.
	Remote bool `json:"-"`

	lacksRoute bool
}

// Error returns the node's message.
func (e *Error) Error() string { return e.Message }

// Status returns the HTTP status of the *Error in err, or 0.
func Status(err error) int {
	if e, ok := errors.AsType[*Error](err); ok {
		return e.Status
	}
	return 0
}

// IsDenied reports whether the caller lacks a login or a permission.
func IsDenied(err error) bool {
	status := Status(err)
	return status == http.StatusUnauthorized || status == http.StatusForbidden
}

// IsNotFound reports whether the API said that the resource does not exist.
func IsNotFound(err error) bool {
	e, ok := errors.AsType[*Error](err)
	return ok && e.Status == http.StatusNotFound && e.Code != ""
}

// HasCause reports whether err is a refusal with one of the causes of apiv1.
func HasCause(err error, cause string) bool {
	e, ok := errors.AsType[*Error](err)
	return ok && e.Cause == cause
}

// LacksRoute reports whether the node does not know the path or the method of a request. For a path, IsNotFound is true too.
func LacksRoute(err error) bool {
	e, ok := errors.AsType[*Error](err)
	return ok && e.lacksRoute
}

func (e *Error) temporary() bool {
	return e.Status >= http.StatusBadGateway && e.Status <= http.StatusGatewayTimeout
}

// notApplied reports whether the node guarantees that it proposed nothing.
func (e *Error) notApplied() bool { return (&apiv1.Error{Code: e.Code}).Retryable() }

// readError returns an *Error, or one that matches ErrPlainText.
func readError(resp *http.Response) error {
	raw, _ := io.ReadAll(io.LimitReader(resp.Body, 64<<10)) // the status counts even without a body
	if resp.StatusCode == http.StatusForbidden && strings.HasPrefix(string(raw), apiv1.RequiresTLS) {
		return plainTextError(resp)
	}
	var body struct{ Error Error }
	if json.Unmarshal(raw, &body) != nil || body.Error.Code == "" {
		return &Error{Status: resp.StatusCode, Message: fmt.Sprintf("%s answered %s: %.120q (is it a rollcall node?)",
			resp.Request.URL.Host, resp.Status, strings.TrimSpace(string(raw)))}
	}
	body.Error.Status = resp.StatusCode
	body.Error.Remote = resp.Header.Get(apiv1.ReasonHeader) != ""
	unknownPath := body.Error.Code == apiv1.CodeNotFound && strings.HasPrefix(body.Error.Message, "no such route") // it has no code of its own
	if unknownPath || body.Error.Code == apiv1.CodeMethodNotAllowed {
		body.Error.lacksRoute = true
		body.Error.Message = fmt.Sprintf("this node lacks the route %s %s; upgrade it", resp.Request.Method, resp.Request.URL.Path)
	}
	return &body.Error
}

func unavailable(failures []error, reachable, staleHelps bool) error {
	advice := "Is a node running there? Name the nodes with --addr or ROLLCALL_ADDR"
	if slices.ContainsFunc(failures, hasCode(apiv1.CodeNotReady)) && !slices.ContainsFunc(failures, hasCode(apiv1.CodeNoLeader)) {
		advice = "Run rollcall health to learn why a node is not ready, or rollcall doctor to check the cluster"
	} else if reachable {
		advice = "Run rollcall status to see which members are down"
		if staleHelps {
			advice += ", or add --stale to read without a leader"
		}
	}
	return fmt.Errorf("%w:\n%w\n%s", ErrUnavailable, errors.Join(failures...), advice)
}

func hasCode(code string) func(error) bool {
	return func(err error) bool {
		e, ok := errors.AsType[*Error](err)
		return ok && e.Code == code
	}
}

// rejectedByTLS reports whether either side refused the handshake. In TLS 1.3 the alert
// about a client certificate arrives only after the request was written.
func rejectedByTLS(err error) bool {
	_, untrusted := errors.AsType[*tls.CertificateVerificationError](err)
	op, ok := errors.AsType[*net.OpError](err)
	alert := ok && op.Op == "remote error" && strings.Contains(op.Err.Error(), "certificate")
	return untrusted || alert || errors.Is(err, http.ErrSchemeMismatch)
}

func withoutURL(err error) error {
	if e, ok := errors.AsType[*url.Error](err); ok {
		return e.Err
	}
	return err
}

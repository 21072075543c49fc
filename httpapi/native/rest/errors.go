package rest

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"

	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/security/anonymous"
	"github.com/rollcall-io/rollcall/internal/security/auth"
	"github.com/rollcall-io/rollcall/internal/security/signin/outside"
)

var statusOfCode = map[string]int{
	apiv1.CodeInvalid:            http.StatusBadRequest,
	apiv1.CodeSyntax:             http.StatusBadRequest,
	apiv1.CodeUnauthenticated:    http.StatusUnauthorized,
	apiv1.CodeForbidden:          http.StatusForbidden,
	apiv1.CodeNotFound:           http.StatusNotFound,
	apiv1.CodeMethodNotAllowed:   http.StatusMethodNotAllowed,
	apiv1.CodeExists:             http.StatusConflict,
	apiv1.CodeConflict:           http.StatusConflict,
	apiv1.CodePreconditionFailed: http.StatusPreconditionFailed,
	apiv1.CodeTooLarge:           http.StatusRequestEntityTooLarge,
	apiv1.CodeMediaType:          http.StatusUnsupportedMediaType,
	apiv1.CodeInternal:           http.StatusInternalServerError,
	apiv1.CodeNoLeader:           http.StatusServiceUnavailable,
	apiv1.CodeNotReady:           http.StatusServiceUnavailable,
	apiv1.CodeOverloaded:         http.StatusServiceUnavailable,
	apiv1.CodeUnavailable:        http.StatusServiceUnavailable,
	apiv1.CodeOutcomeUnknown:     http.StatusServiceUnavailable,
	apiv1.CodeTimeout:            http.StatusGatewayTimeout,
}

// registryCodes translates the errors of the domain. Those without a row are conflicts.
var registryCodes = map[registry.Code]string{
	registry.CodeInvalid:           apiv1.CodeInvalid,
	registry.CodeServiceNotFound:   apiv1.CodeNotFound,
	registry.CodeInstanceNotFound:  apiv1.CodeNotFound,
	registry.CodeNamespaceNotFound: apiv1.CodeNotFound,
	registry.CodeMemberNotFound:    apiv1.CodeNotFound,
	registry.CodeUserNotFound:      apiv1.CodeNotFound,
	registry.CodeServiceExists:     apiv1.CodeExists,
	registry.CodeNamespaceExists:   apiv1.CodeExists,
	registry.CodeUserExists:        apiv1.CodeExists,
	registry.CodeGuardFailed:       apiv1.CodePreconditionFailed,
	registry.CodeUnsupported:       apiv1.CodeUnavailable,
	registry.CodeNotLeader:         apiv1.CodeNoLeader,
	registry.CodeNoLeader:          apiv1.CodeNoLeader,
	registry.CodeUncertain:         apiv1.CodeOutcomeUnknown,
	registry.CodeOverloaded:        apiv1.CodeOverloaded,
	registry.CodeNotReady:          apiv1.CodeNotReady,
	registry.CodeDiskFull:          apiv1.CodeUnavailable,
	registry.CodeShuttingDown:      apiv1.CodeUnavailable,
	registry.CodeTimeout:           apiv1.CodeTimeout,
}

// fieldNames translates the Nacos parameters that errors of the domain name.
var fieldNames = map[string]string{
	"serviceName": "service", "groupName": "group", "namespaceId": "namespace", "clusterName": "cluster",
	"namespaceName": "name", "namespaceDesc": "description", "username": "user", "entry": "name",
	"pwd": "password", "cmd": "command",
}

// middlewareCodes translates the errors of httpapi's middleware, by status.
var middlewareCodes = map[int]string{
	http.StatusBadRequest:            apiv1.CodeInvalid,
	http.StatusForbidden:             apiv1.CodeForbidden,
	http.StatusRequestEntityTooLarge: apiv1.CodeTooLarge,
	http.StatusUnsupportedMediaType:  apiv1.CodeMediaType,
	http.StatusServiceUnavailable:    apiv1.CodeUnavailable,
	http.StatusGatewayTimeout:        apiv1.CodeTimeout,
}

// Errorf makes an error with one of the codes of apiv1.
func Errorf(code, format string, args ...any) error {
	return &apiv1.Error{Code: code, Message: fmt.Sprintf(format, args...)}
}

// Translate returns what a client is told of err. Unknown errors become apiv1.CodeInternal.
func Translate(err error) apiv1.Error {
	if e, ok := errors.AsType[*apiv1.Error](err); ok {
		return *e
	}
	if e, ok := errors.AsType[*registry.Error](err); ok {
		code, found := registryCodes[e.Code]
		if !found {
			code = apiv1.CodeConflict
		}
		renamed := *e
		renamed.Field = cmp.Or(fieldNames[e.Field], e.Field)
		if code == apiv1.CodeOutcomeUnknown { // tools put the words of the code before the message
			renamed.Reason = strings.Replace(e.Reason, registry.ErrUncertain.Reason, "not confirmed", 1)
		}
		out := apiv1.Error{Code: code, Message: renamed.Error(), Field: renamed.Field, Cause: causeOf(err)}
		if e.Cause != "" {
			out.Cause, out.Value, out.Argument = string(e.Cause), e.Value, e.Argument
		}
		return out
	}
	if e, ok := errors.AsType[*request.Error](err); ok && middlewareCodes[e.Status] != "" {
		return apiv1.Error{Code: middlewareCodes[e.Status], Message: e.Text}
	}
	advised, hasAdvice := errors.AsType[*anonymous.Advised](err)
	switch {
	case errors.As(err, new(*outside.Refusal)):
		return apiv1.Error{Code: apiv1.CodeForbidden, Message: err.Error()}
	case hasAdvice:
		e := Translate(advised.Refusal)
		e.Message += ". " + advised.Advice
		e.Cause = "" // that of the refusal would hide the advice
		if advised.AdvisesAdminLogin() {
			e.Cause = apiv1.CauseAdminLogin
		}
		return e
	case errors.As(err, new(*outside.Unavailable)):
		return apiv1.Error{Code: apiv1.CodeUnavailable, Message: err.Error()}
	case errors.Is(err, auth.ErrDenied):
		return apiv1.Error{Code: apiv1.CodeForbidden, Cause: apiv1.CauseNotPermitted, Message: "none of your roles permits this: ask an administrator"}
	case errors.Is(err, auth.ErrNoCredentials):
		return apiv1.Error{Code: apiv1.CodeUnauthenticated, Cause: apiv1.CauseWrongPassword, Message: "you are not logged in"}
	case errors.Is(err, auth.ErrUnknownUser):
		return apiv1.Error{Code: apiv1.CodeUnauthenticated, Cause: apiv1.CauseWrongPassword, Message: "missing or wrong user name or password"}
	case errors.Is(err, auth.ErrSignatureInvalid), errors.Is(err, auth.ErrSignatureExpired):
		return apiv1.Error{Code: apiv1.CodeUnauthenticated, Message: err.Error()}
	case auth.Refused(err):
		return apiv1.Error{Code: apiv1.CodeUnauthenticated, Cause: apiv1.CauseLoginEnded, Message: "the token is invalid or expired: log in again"}
	case errors.Is(err, context.DeadlineExceeded), errors.Is(err, context.Canceled):
		return apiv1.Error{Code: apiv1.CodeOutcomeUnknown, Message: "the request ended early; it may still take effect"}
	}
	return apiv1.Error{Code: apiv1.CodeInternal, Message: "internal error, see the log of this node"}
}

// causeOf tells apart the errors of the domain that share a code, and that tools treat differently.
func causeOf(err error) string {
	switch {
	case errors.Is(err, registry.ErrUnsupported):
		return apiv1.CauseUnsupported
	case errors.As(err, new(outside.RoleKept)):
		return apiv1.CauseRoleKept
	}
	return ""
}

// Fail answers err. known is false for a fault of the server, which the caller logs.
func Fail(r *request.Context, err error) (known bool) {
	e, header := Translate(err), r.Gin.Writer.Header()
	if e.Retryable() {
		header["Retry-After"] = request.RetryAfter
	}
	if e.Code == apiv1.CodeUnauthenticated {
		header.Set("WWW-Authenticate", `Bearer realm="rollcall"`)
	}
	if r.HangUp || e.Code == apiv1.CodeTooLarge {
		header["Connection"] = request.CloseHeader
	}
	_ = Write(r, statusOfCode[e.Code], apiv1.ErrorResponse{Error: e}) // only long answers can fail
	return e.Code != apiv1.CodeInternal
}

// Write answers v as JSON. It fails, and sends nothing, when long answers hold too much memory.
func Write(r *request.Context, status int, v any) error {
	if status == http.StatusOK { // an error is short, and must get out whatever is held
		if err := r.ReserveJSON(v); err != nil {
			return err
		}
	}
	body, err := json.Marshal(v)
	if err != nil {
		return fmt.Errorf("encode %T: %w", v, err)
	}
	r.Gin.Header("Cache-Control", "no-store")
	return r.Write(status, request.TypeJSON, append(body, '\n'))
}

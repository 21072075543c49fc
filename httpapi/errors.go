package httpapi

import (
	"context"
	"errors"
	"html"
	"net/http"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/httpapi/encode"
	"github.com/rollcall-io/rollcall/httpapi/envelope"
	"github.com/rollcall-io/rollcall/httpapi/request"
	v2 "github.com/rollcall-io/rollcall/httpapi/v2"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/security/signin/outside"
)

// noRoute answers what no route takes: 501 under the naming prefix, as Nacos' filter
// does for unknown paths and verbs alike. Elsewhere a known path with another verb is
// 500, with the text of its framework, and an unknown one 404.
func (s *Server) noRoute(r *request.Context) error {
	if lacksAIRoute(r.Gin.Request.URL.Path) {
		return noAIRoute(r)
	}
	path, advice := s.root.Declared(r.Gin.Request.URL.Path), s.wrongContextPath(r)
	if err := noConfigRoute(r, path, advice); err != nil {
		return err
	}
	if advice != "" {
		return errorPage(r, http.StatusNotFound, advice)
	}
	if path == request.NamingPrefix || strings.HasPrefix(path, request.NamingPrefix+"/") {
		return errorPage(r, http.StatusNotImplemented, "no such api:"+r.Gin.Request.Method+":"+r.Gin.Request.URL.Path)
	}
	if strings.HasPrefix(path+"/", request.V3Prefix) {
		return noV3Route(r, s.paths[path])
	}
	if s.paths[strings.TrimSuffix(path, "/")] {
		if strings.HasPrefix(path, request.V2Prefix) {
			return v2.WrongVerb(r)
		}
		return request.Failed("Request method '" + request.Shorten(r.Gin.Request.Method) + "' not supported")
	}
	return errorPage(r, http.StatusNotFound, "No message available")
}

// noV3Route answers as Nacos 3 does: 405 for a known path, otherwise 404.
func noV3Route(r *request.Context, known bool) error {
	method := request.Shorten(r.Gin.Request.Method)
	if known {
		return errorPage(r, http.StatusMethodNotAllowed, "Method '"+method+"' is not supported.")
	}
	return errorPage(r, http.StatusNotFound, "No endpoint "+method+" "+request.Shorten(r.Gin.Request.URL.Path)+".")
}

// notAcceptable answers 406 to a v3 request that accepts no JSON. As in Nacos 3, a browser
// gets a page and any other read no body. A write learns that it had no effect.
func notAcceptable(r *request.Context) error {
	switch {
	case &r.TextType()[0] == &request.TypeHTML[0]:
		return errorPage(r, http.StatusNotAcceptable, "Acceptable representations: [application/json, application/*+json].")
	case r.Gin.Request.Method == http.MethodGet:
		return r.Text(http.StatusNotAcceptable, "")
	}
	return r.Text(http.StatusNotAcceptable, "nothing was changed: the Accept header must allow application/json")
}

// errorPage answers in the form of Spring Boot's error controller: JSON, or a page when
// the client likes HTML best.
func errorPage(r *request.Context, status int, message string) error {
	contentType := r.TextType()
	if &contentType[0] == &request.TypeHTML[0] {
		return r.Write(status, request.TypeHTML, htmlPage(r.Buffer(), status, message))
	}
	b := append(r.Buffer(), `{"timestamp":"`...)
	b = append(b, timestamp(time.Now())...)
	b = append(b, `","status":`...)
	b = encode.AppendInt(b, int64(status))
	b = append(b, `,"error":`...)
	b = encode.AppendString(b, http.StatusText(status))
	b = append(b, `,"message":`...)
	b = encode.AppendString(b, message)
	b = append(b, `,"path":`...)
	b = encode.AppendString(b, r.Gin.Request.URL.Path)
	return r.Write(status, request.TypeJSON, append(b, '}'))
}

func htmlPage(b []byte, status int, message string) []byte {
	b = append(b, "<html><body><h1>Whitelabel Error Page</h1><p>This application has no explicit mapping for /error, so you are seeing this as a fallback.</p><div id='created'>"...)
	b = append(b, time.Now().UTC().Format("Mon Jan 02 15:04:05 UTC 2006")...)
	b = append(b, "</div><div>There was an unexpected error (type="...)
	b = append(b, http.StatusText(status)...)
	b = append(b, ", status="...)
	b = encode.AppendInt(b, int64(status))
	b = append(b, ").</div><div>"...)
	b = append(b, html.EscapeString(message)...)
	return append(b, "</div></body></html>"...)
}

// timestamp is an instant as the error pages of Nacos print it.
func timestamp(t time.Time) string { return t.UTC().Format("2006-01-02T15:04:05.000+00:00") }

// Texts that clients see when the cluster or this node cannot serve now.
const (
	notReadyText  = "server is STARTINGnow, please try again later!"
	uncertainText = "outcome unknown: the write may or may not take effect"
	internalText  = "internal error, see the log of this node"
)

// errorTable says how each code of the registry is answered where the route has no text
// of its own. A text of "" means the error's own words. Clients turn to another node on
// 503 alone, and never is 307, 409, 425 or 429 sent to them.
var errorTable = map[registry.Code]request.Error{
	registry.CodeInvalid:           {Status: http.StatusBadRequest},
	registry.CodeServiceNotFound:   {Status: http.StatusNotFound, Code: envelope.CodeServiceNotExist},
	registry.CodeInstanceNotFound:  {Status: http.StatusNotFound, Code: envelope.CodeNotFound},
	registry.CodeServiceExists:     {Status: http.StatusBadRequest, Code: envelope.CodeServiceExists},
	registry.CodeServiceNotEmpty:   {Status: http.StatusBadRequest, Code: envelope.CodeServiceDelete},
	registry.CodeKindMismatch:      {Status: http.StatusBadRequest, Code: envelope.CodeInstance},
	registry.CodeTombstoned:        {Status: http.StatusBadRequest},
	registry.CodeTooManyInstances:  {Status: http.StatusBadRequest, Code: envelope.CodeInstance},
	registry.CodeNamespaceNotFound: {Status: http.StatusNotFound, Code: envelope.CodeNamespaceMissing},
	registry.CodeNamespaceExists:   {Status: http.StatusBadRequest, Code: envelope.CodeNamespaceIllegal},
	registry.CodeNamespaceNotEmpty: {Status: http.StatusBadRequest, Code: envelope.CodeNamespaceIllegal},
	registry.CodeGuardFailed:       {Status: http.StatusBadRequest},
	registry.CodeUnsupported:       {Status: http.StatusServiceUnavailable},
	registry.CodeUserExists:        {Status: http.StatusBadRequest},
	registry.CodeMemberNotFound:    {Status: http.StatusNotFound},
	registry.CodeMemberChange:      {Status: http.StatusConflict},
	registry.CodeUserNotFound:      {Status: http.StatusBadRequest},
	registry.CodeSessionClosed:     {Status: http.StatusBadRequest},

	registry.CodeNotLeader:    {Status: http.StatusServiceUnavailable},
	registry.CodeNoLeader:     {Status: http.StatusServiceUnavailable},
	registry.CodeUncertain:    {Status: http.StatusServiceUnavailable, Text: uncertainText},
	registry.CodeOverloaded:   {Status: http.StatusServiceUnavailable, Retry: true},
	registry.CodeNotReady:     {Status: http.StatusServiceUnavailable, Text: notReadyText, Bare: true},
	registry.CodeDiskFull:     {Status: http.StatusServiceUnavailable},
	registry.CodeShuttingDown: {Status: http.StatusServiceUnavailable},
	registry.CodeTimeout:      {Status: http.StatusServiceUnavailable},
}

// replyTo turns any error into its answer; known is false for those that are faults of
// ours and belong in the log.
func replyTo(err error) (_ *request.Error, known bool) {
	if e, is := errors.AsType[*request.Error](err); is {
		return e, true
	}
	if re, is := errors.AsType[*registry.Error](err); is {
		row, found := errorTable[re.Code]
		if !found {
			return &request.Error{Status: http.StatusInternalServerError, Text: internalText}, false
		}
		if row.Text == "" {
			row.Text = re.Error()
		}
		if re.Code == registry.CodeInvalid {
			row.Code = envelope.Fields[re.Field]
		}
		return &row, true
	}
	if errors.As(err, new(*outside.Unavailable)) {
		return &request.Error{Status: http.StatusServiceUnavailable, Text: err.Error()}, true
	}
	if errors.Is(err, context.DeadlineExceeded) || errors.Is(err, context.Canceled) {
		return &request.Error{Status: http.StatusServiceUnavailable, Text: uncertainText}, true
	}
	return &request.Error{Status: http.StatusInternalServerError, Text: internalText}, false
}

// maxErrorText bounds the text of an error, which may repeat the request. Errors are sent whatever
// memory is left, so even escaped they have to stay below encode.Short.
const maxErrorText = 4 << 10

// asNacos2 is an error as the v1 naming routes of Nacos 2 send it. A 503 or 504 keeps its `caused:`,
// by which rollcall's Go client tells a node's refusal from a proxy's.
func asNacos2(e *request.Error) *request.Error {
	if e.Nacos2 != nil {
		return e.Nacos2
	}
	sent := *e
	sent.Bare = e.Bare || e.Status < http.StatusInternalServerError
	return &sent
}

// fail answers an error by the error table.
func (s *Server) fail(r *request.Context, err error) {
	if r.Native {
		s.failNative(r, err)
		return
	}
	e, known := replyTo(err)
	if !known {
		s.log.Error("request failed", "method", r.Gin.Request.Method, "path", r.Gin.Request.URL.Path, "err", err)
	}
	if r.V1Compat2 && strings.HasPrefix(s.root.Declared(r.Gin.Request.URL.Path), request.NamingPrefix+"/") {
		e = asNacos2(e)
	}
	if len(e.Text) > maxErrorText {
		e = new(*e) // it may be shared
		e.Text = strings.ToValidUTF8(e.Text[:maxErrorText], "") + "..."
	}
	if e.Retry {
		r.Gin.Writer.Header()["Retry-After"] = request.RetryAfter
	}
	if e.Closing || r.HangUp {
		r.Gin.Writer.Header()["Connection"] = request.CloseHeader
	}
	if (r.V2 || r.V3) && !e.Plain {
		envelope.Fail(r, e)
		return
	}
	if e.Page {
		_ = errorPage(r, e.Status, e.Text)
		return
	}
	text := e.Text
	if !e.Bare {
		text = "caused: " + text + ";"
	}
	_ = r.Text(e.Status, text)
}

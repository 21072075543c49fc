package httpapi

import (
	"errors"
	"net/http"
	"strings"

	"github.com/rollcall-io/rollcall/httpapi/internal/nativeconfigs"
	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/config/draft"
	"github.com/rollcall-io/rollcall/internal/limits/inflight"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/security/auth"
)

const (
	// smallBody is the size up to which a body is read and parsed for anybody. A caller without permission
	// then gets the handler's own error, which names the resource.
	smallBody = 4 << 10
	// accountBody is the limit of the routes that take no more than names, passwords and a token.
	accountBody = 8 << 10
	// largestHeartbeat is the memory of one that carries the most metadata, percent-encoded.
	largestHeartbeat = 256 << 10
)

// bodyLimit is a route's own limit, 0 for the server's.
func bodyLimit(rt request.Route) int64 {
	if rt.Access == request.Login || rt.Access == request.OwnWrite || rt.Path == apiv1.Prefix+"/whoami/password" ||
		rt.Path == apiv1.Prefix+"/logout" {
		return accountBody
	}
	return 0
}

// kindOf is the kind of permission that governs a route.
func kindOf(rt request.Route) auth.Kind {
	if isConfigPath(rt.Path) || strings.HasPrefix(rt.Path, apiv1.Prefix+"/config") {
		return auth.KindConfig
	}
	if isAIPath(rt.Path) {
		return auth.KindAI
	}
	return auth.KindNaming
}

// hasLargeBody reports whether a body is more than smallBody, or may be once it has been read and unpacked.
func hasLargeBody(r *request.Context) bool {
	req := r.Gin.Request
	if req.ContentLength <= 0 || req.ContentLength > smallBody {
		return req.ContentLength != 0
	}
	contentType := r.Gin.ContentType()
	return req.Header["Content-Encoding"] != nil || contentType == "application/octet-stream" || strings.EqualFold(contentType, "multipart/form-data")
}

// readAndAuthorize reads a request's parameters and checks its caller. A large body is read only for a
// caller who can have a use for it, unless the credentials may be inside it.
func (s *Server) readAndAuthorize(r *request.Context, rt request.Route, read func(*request.Context) error) (refused, err error) {
	r.BodyLimit = bodyLimit(rt)
	screened := needsLogin(r, rt.Access) && r.BodyLimit == 0 && hasLargeBody(r) && !s.mayShowLostData(r, rt)
	if screened {
		if err := r.ReadQuery(); err != nil {
			return nil, err
		}
		if refused := s.auth.screenToken(r, rt); refused != nil {
			return r.Unread(refused), nil
		}
	}
	s.auth.exemptHeartbeat(r, rt)
	if err := read(r); err != nil {
		return nil, err
	}
	if refused = s.auth.authorize(r, rt.Access); refused == nil && screened {
		refused = s.auth.screen(r, rt)
	}
	if refused != nil && screened {
		refused = r.Unread(refused) // a handler would have read it
	}
	s.auth.exemptHeartbeat(r, rt)
	return refused, nil
}

// screenToken is screen for a caller with a token in the header or the query, which no credential in the
// body overrides. It passes any other.
func (a *authorizer) screenToken(r *request.Context, rt request.Route) error {
	c := a.credentials(r)
	if c.Token == "" || c.Token == r.Gin.GetHeader("accessToken") { // that header yields to the body
		return nil
	}
	if err := a.authorize(r, request.Access{Right: request.RightUser, Writes: rt.Access.Writes, Guarded: rt.Access.Administration()}); err != nil {
		return err
	}
	return a.screen(r, rt)
}

// screen refuses an authenticated caller whom the route would refuse whatever the body says.
func (a *authorizer) screen(r *request.Context, rt request.Route) (err error) {
	switch {
	case rt.Access.Right == request.RightAdmin:
		err = a.authority.Administer(r.Caller)
	case rt.Path == apiv1.Prefix+"/configs/drafts" && a.drafts(r):
	case rt.Access.Writes:
		err = a.authority.AuthorizeAny(r.Caller, auth.Write, kindOf(rt))
	case r.Native && rt.Method == http.MethodPost && a.authority.AuthorizeAny(r.Caller, auth.Write, kindOf(rt)) == nil: // a writer asks for a plan
	default:
		err = a.authority.AuthorizeAny(r.Caller, auth.Read, kindOf(rt))
	}
	if err != nil {
		a.metrics.refused(err)
	}
	if r.Native && rt.Access == request.UserWrite && errors.Is(err, auth.ErrDenied) {
		if rt.Path == apiv1.Prefix+"/configs/changes" && a.drafts(r) {
			return rest.Errorf(apiv1.CodeForbidden, "%s may not change any configuration, %s", r.Caller.Name, nativeconfigs.DraftHint)
		}
		what := map[auth.Kind]string{auth.KindConfig: "configuration", auth.KindNaming: "service"}[kindOf(rt)]
		return rest.Errorf(apiv1.CodeForbidden, "%s may not change any %s: ask an administrator for write permission", r.Caller.Name, what)
	}
	return err
}

// drafts reports whether a caller has the permission to draft some configuration.
func (a *authorizer) drafts(r *request.Context) bool {
	return a.authority.AuthorizeAny(r.Caller, draft.Propose, auth.KindConfig) == nil
}

// Client implements request.Clients.
func (a *authorizer) Client(r *request.Context) inflight.Client {
	return inflight.Client{User: r.Caller.Name, Addr: a.clientAddress(r), Stranger: r.NeedsLogin() && r.Rights == nil}
}

// exemptHeartbeat keeps a known caller's heartbeat from being refused for memory, which would evict a live instance.
func (a *authorizer) exemptHeartbeat(r *request.Context, rt request.Route) {
	if rt.Audit == request.AuditNothing && (!r.NeedsLogin() || r.Rights != nil) {
		r.Exempt(largestHeartbeat)
	}
}

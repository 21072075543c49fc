package httpapi

import (
	"net/http"
	"regexp"
	"strings"

	"github.com/rollcall-io/rollcall/httpapi/encode"
	"github.com/rollcall-io/rollcall/httpapi/envelope"
	"github.com/rollcall-io/rollcall/httpapi/internal/aiapi"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/config/airegistry"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/security/auth"
)

// aiRoute matches the routes of Nacos 3's AI registry under any context path: its console has none,
// and advice to correct the path would not help.
var aiRoute = regexp.MustCompile(`/v3/(admin|client|console)/ai(/|$)`)

// lacksAIRoute reports whether a path belongs to a part of the AI registry that is not served.
func lacksAIRoute(path string) bool {
	return aiRoute.MatchString(path) && !aiapi.Served.MatchString(path)
}

// noAIRoute responds 501, because SDKs take a 404 for an item that is not published yet, and try
// other nodes after a 503. Some tools print only message and others only data.
func noAIRoute(r *request.Context) error {
	const text = airegistry.NotServed
	b, err := encode.AppendValue(r.Buffer(), map[string]any{"code": envelope.CodeServer, "message": text, "data": text})
	if err != nil {
		return err
	}
	return r.Write(http.StatusNotImplemented, request.TypeJSON, b)
}

func isAIPath(path string) bool { return strings.HasPrefix(path, aiapi.Prefix) }

func (s *Server) newAICallers() aiapi.Callers {
	return aiCallers{s.configCallers(), airegistry.New(s.opts.Configs.Service, s.opts.Writer, s.opts.Reader)}
}

// runAI handles a request to a route that takes specifications, and so larger bodies.
func (s *Server) runAI(r *request.Context, rt request.Route) error {
	if err := s.admit(r, rt, aiapi.ReadParams); err != nil {
		return err
	}
	if err := r.HoldParsed(); err != nil {
		return err
	}
	return rt.Handler(r)
}

// aiCallers is aiapi.Callers.
type aiCallers struct {
	configCallers
	registry *airegistry.Registry
}

func (c aiCallers) BindAI(r *request.Context, namespace string) (airegistry.Access, error) {
	who := airegistry.Caller{Author: r.Origin, ID: c.Address(r), Reserve: r.Reserve}
	if r.NeedsLogin() || r.Rights != nil {
		who.Rights = requestCaller{r, c.authority}
	}
	return c.registry.For(who, namespace)
}

func actionOf(write bool) auth.Action {
	if write {
		return auth.Write
	}
	return auth.Read
}

func (c requestCaller) AI(namespace, name string, write bool) (account.Grant, error) {
	return nil, c.authority.Authorize(c.r.Caller, actionOf(write), auth.AI(namespace, name))
}

func (c requestCaller) SomeAI(namespace string, write bool) error {
	return c.authority.AuthorizeSome(c.r.Caller, actionOf(write), auth.AI(namespace, auth.Any))
}

func (c requestCaller) Referenced(key registry.ServiceKey, write bool) (account.Grant, error) {
	return nil, c.authority.Authorize(c.r.Caller.Throughout(key.Namespace), actionOf(write), auth.Service(key))
}

// aiSignature is that of a configuration in the default group, as Java signs each request to the AI registry.
func aiSignature(r *request.Context) account.Signature {
	return account.ConfigSignature(r.Gin.Request.Header.Get, r.Optional("namespaceId", ""), registry.DefaultGroup)
}

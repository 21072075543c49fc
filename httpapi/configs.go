package httpapi

import (
	"errors"
	"net/http"
	"strings"

	"github.com/rollcall-io/rollcall/httpapi/audit"
	"github.com/rollcall-io/rollcall/httpapi/internal/configapi"
	"github.com/rollcall-io/rollcall/httpapi/internal/nativeconfigs"
	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/config/configservice"
	"github.com/rollcall-io/rollcall/internal/observe/problems"
	"github.com/rollcall-io/rollcall/internal/observe/topology"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/security/anonymous"
	"github.com/rollcall-io/rollcall/internal/security/auth"
)

// ConfigOptions connect a Server to the node's configuration service.
type ConfigOptions struct {
	Service *configservice.Service
	// Roster lists the listeners of all nodes.
	Roster configservice.Roster
	// MaxPolls bounds the long polls that wait, each of which holds a connection.
	MaxPolls int
	// LentTo names the links whose clusters may mirror the services of a namespace. It must not block.
	LentTo func(namespace string) []string
}

// configEndpoints are the configurations' part of /api/v1.
func (s *Server) configEndpoints() []rest.Endpoint {
	state := s.opts.Reader
	lent := func(namespace string) bool { return len(s.opts.Configs.LentTo(namespace)) > 0 }
	suspects := func(mayRead func(registry.ServiceKey) bool) *problems.Suspects {
		return &problems.Suspects{View: topology.NewView(state, mayRead), Timeline: state}
	}
	return nativeconfigs.Endpoints(s.configCallers(), state, lent, suspects)
}

func (s *Server) newConfigAPI() *configapi.API {
	return configapi.New(configapi.Options{
		Callers: s.configCallers(), MaxPolls: s.opts.Configs.MaxPolls, Namespaces: s.opts.Reader.Namespaces, Ready: s.ready,
		CutOff: s.opts.CutOff,
	})
}

// runConfig handles a request to a configuration route, which takes larger bodies and checks its own parameters.
func (s *Server) runConfig(r *request.Context, rt request.Route) error {
	err := s.admit(r, rt, configapi.ReadParams)
	if err == nil && rt.Method != http.MethodPost { // the handlers of documents reserve for themselves
		err = r.HoldParsed()
	}
	if err == nil {
		err = rt.Handler(r)
		if err != nil && auth.Refused(err) {
			s.auth.noteRefusal(r, rt, err)
		}
		return err
	}
	if auth.Refused(err) {
		service := s.opts.Configs.Service
		if isPoll(rt) {
			watches := configapi.RefusedWatches(r, service.MindsCopies())
			service.RefusePoll(r.Context(), s.configCallers().Address(r), watches)
		}
		if off := service.Available(); off != nil {
			return &request.Error{Status: http.StatusServiceUnavailable, Text: off.Error()}
		}
	}
	return err
}

func isPoll(rt request.Route) bool {
	return rt.Method == http.MethodPost && strings.HasSuffix(rt.Path, "/listener")
}

// maxRefusedPoll has room for the 3,000 keys that SDKs put into one long poll, in bytes.
const maxRefusedPoll = 512 << 10

// mayShowLostData reports a long poll whose body is worth reading even from a refused caller: a cluster
// that has lost its configurations has lost the key of its clients' tokens too.
func (s *Server) mayShowLostData(r *request.Context, rt request.Route) bool {
	service, req := s.opts.Configs.Service, r.Gin.Request
	isBounded := req.ContentLength > 0 && req.ContentLength <= maxRefusedPoll && req.Header["Content-Encoding"] == nil
	return isPoll(rt) && isBounded && service.MindsCopies()
}

// configCallers is all that the handlers of configurations get: configapi.Callers and nativeconfigs.Binder.
type configCallers struct {
	*authorizer
	gate     *configservice.Gate
	accounts Reader
}

func (s *Server) configCallers() configCallers {
	return configCallers{s.auth, s.opts.Configs.Service.Gate(s.opts.Writer, s.opts.Configs.Roster), s.opts.Reader}
}

func (c configCallers) Bind(r *request.Context) configservice.Access {
	if !r.NeedsLogin() && r.Rights == nil {
		admin := r.Anonymous == anonymous.All || c.authority.Administer(r.Caller) == nil
		return c.gate.For(configservice.Principal{Admin: admin, Native: r.Native})
	}
	caller := &draftCaller{requestCaller{r, c.authority}, c.accounts}
	// Nacos' routes have nothing for administrators, and skip the question.
	admin := r.Native && c.authority.Administer(r.Caller) == nil
	return c.gate.For(configservice.Principal{Caller: caller, Drafter: caller, Admin: admin, Native: r.Native})
}

// requestCaller is the account.Caller of a request. It gives no grants, since a request keeps none.
type requestCaller struct {
	r         *request.Context
	authority authority
}

func (c requestCaller) Name() string { return c.r.Caller.Name }

func (c requestCaller) Config(namespace, group, dataID string, write bool) (account.Grant, error) {
	if c.r.Rights == nil { // the route asks for no account
		return nil, auth.ErrUnknownUser
	}
	action := auth.Read
	if write {
		action = auth.Write
	}
	return nil, c.r.Rights.Authorize(c.r.Caller, action, auth.Config(namespace, group, dataID))
}

func (c requestCaller) SomeConfig(namespace, group, dataID string) (account.Grant, error) {
	return nil, c.authority.AuthorizeSome(c.r.Caller, auth.Read, auth.Config(namespace, group, dataID))
}

func (c configCallers) Address(r *request.Context) string { return c.clientAddress(r) }

func (c configCallers) Refused(r *request.Context, err error) {
	c.metrics.refused(err)
	if !errors.Is(err, auth.ErrDenied) {
		c.record(r, audit.ActionRefused, c.credentials(r), "", err)
	}
}

// BindConfigs returns the configuration service as the authenticated caller of a request may use it.
func (s *Server) BindConfigs(r *request.Context) configservice.Access {
	return s.configCallers().Bind(r)
}

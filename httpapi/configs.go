package httpapi

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"strings"
	"time"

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

// defaultMaxPolls is half of a node's default number of connections.
const defaultMaxPolls = 10_000

// ConfigOptions connect a Server to the node's configuration service.
type ConfigOptions struct {
	// Service is nil on a node without one.
	Service *configservice.Service
	// Roster lists the listeners of all nodes. Nil lists those of this node.
	Roster configservice.Roster
	// MaxPolls bounds the long polls that wait, each of which holds a connection; 0 means 10,000.
	MaxPolls int
	// Links, unless nil, names the links whose clusters may mirror the services of a namespace. It must not block.
	Links interface {
		LentTo(namespace string) []string
	}
}

func (o ConfigOptions) lent(namespace string) bool {
	return o.Links != nil && len(o.Links.LentTo(namespace)) > 0
}

func (o ConfigOptions) roster() configservice.Roster {
	if o.Roster == nil {
		return localRoster{o.Service}
	}
	return o.Roster
}

type localRoster struct{ service *configservice.Service }

func (r localRoster) Listeners(_ context.Context, q configservice.ListenerQuery) ([]configservice.Listening, []string) {
	return r.service.Listeners(q), nil
}

func (localRoster) Lost(context.Context) []string { return nil }

func (localRoster) RestartedWithin(time.Duration) bool { return false }

// configEndpoints are the configurations' part of /api/v1, on a server that has both.
func (s *Server) configEndpoints() []rest.Endpoint {
	if s.opts.Configs.Service == nil || len(s.opts.Native) == 0 {
		return nil
	}
	return nativeconfigs.Endpoints(s.configCallers(), s.opts.Reader, s.opts.Configs.lent, s.suspects())
}

// suspectRoster is what a Roster may offer besides: the registry, in which a plan looks for the instances of listeners.
type suspectRoster interface {
	Registry() (topology.State, problems.Timeline)
}

func (s *Server) suspects() nativeconfigs.Suspects {
	roster, can := s.opts.Configs.Roster.(suspectRoster)
	if !can {
		return nil
	}
	return func(mayRead func(registry.ServiceKey) bool) *problems.Suspects {
		state, timeline := roster.Registry()
		return &problems.Suspects{View: topology.NewView(state, mayRead), Timeline: timeline}
	}
}

func (s *Server) newConfigAPI() *configapi.API {
	o := s.opts.Configs
	if o.Service == nil {
		return nil
	}
	return configapi.New(configapi.Options{
		Callers: s.configCallers(), MaxPolls: cmp.Or(o.MaxPolls, defaultMaxPolls), Namespaces: s.opts.Reader.Namespaces, Ready: s.ready,
		CutOff: s.opts.CutOff,
	})
}

func (s *Server) configRoutes() []request.Route {
	if s.configs == nil {
		return nil
	}
	return s.configs.Routes()
}

// namespaceReader is the Reader of the routes that list namespaces.
func (s *Server) namespaceReader() Reader {
	if s.configs == nil {
		return s.opts.Reader
	}
	return countingReader{s.opts.Reader, s.configs}
}

// countingReader is a form.ConfigCounter.
type countingReader struct {
	Reader
	configs *configapi.API
}

func (c countingReader) ConfigCount(r *request.Context, namespace string) int {
	return c.configs.Count(r, namespace)
}

// runConfig is run for the configuration routes, which take larger bodies and check their own parameters.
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
	return service != nil && isPoll(rt) && isBounded && service.MindsCopies()
}

// configCallers is all that the handlers of configurations get: configapi.Callers and nativeconfigs.Binder.
type configCallers struct {
	*authorizer
	gate     *configservice.Gate
	accounts Reader
}

func (s *Server) configCallers() configCallers {
	return configCallers{s.auth, s.opts.Configs.Service.Gate(s.opts.Writer, s.opts.Configs.roster()), s.opts.Reader}
}

func (c configCallers) Bind(r *request.Context) configservice.Access {
	if !r.NeedsLogin() && r.Rights == nil {
		admin := r.Anonymous == anonymous.All || c.authority.Administer(r.Caller) == nil
		return c.gate.For(configservice.Principal{Admin: admin, Native: r.Native})
	}
	// Nacos' routes have nothing for administrators, and skip the question.
	return c.gate.For(configservice.Principal{Caller: draftCaller{requestCaller{r, c.authority}, c.accounts}, Native: r.Native,
		Admin: r.Native && c.authority.Administer(r.Caller) == nil})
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

// BindConfigs is the configuration service as the proven caller of a request may use it. serves is false without that service.
func (s *Server) BindConfigs(r *request.Context) (access configservice.Access, serves bool) {
	if s.opts.Configs.Service == nil {
		return access, false
	}
	return s.configCallers().Bind(r), true
}

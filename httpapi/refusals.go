package httpapi

import (
	"errors"
	"net/http"
	"strings"

	"github.com/rollcall-io/rollcall/httpapi/form"
	"github.com/rollcall-io/rollcall/httpapi/internal/configapi"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/httpapi/v1/accounts"
	"github.com/rollcall-io/rollcall/internal/config/configservice"
	"github.com/rollcall-io/rollcall/internal/observe/mistakes"
)

// subjectsOf is what a request asks for at the routes that applications use. It is empty for any other route.
func subjectsOf(r *request.Context, rt request.Route) (subjects []mistakes.Subject) {
	if r.Native || strings.Contains(rt.Path, "/admin/") || strings.Contains(rt.Path, "/console/") {
		return nil
	}
	if isConfigPath(rt.Path) {
		for _, key := range configapi.Keys(r, rt, mistakes.MaxSubjects) {
			subjects = append(subjects, mistakes.Config(key, rt.Access.Writes))
		}
		return subjects
	}
	registers := rt.Method == http.MethodPost && strings.HasSuffix(rt.Path, "/ns/instance") || strings.HasSuffix(rt.Path, "/instance/beat")
	if (registers || strings.HasSuffix(rt.Path, "/instance/list")) && form.RawServiceName(r) != "" {
		return []mistakes.Subject{mistakes.Service(form.Service(r), registers)}
	}
	return nil
}

func (a *authorizer) mistaken(r *request.Context) mistakes.Client {
	agent, _ := r.AgentHeader()
	return mistakes.Client{Host: a.clientAddress(r), App: r.Optional("app", r.Gin.GetHeader("Client-Appname")), Agent: agent}
}

// noteRefusal remembers an application that is refused for its credentials or permissions.
func (a *authorizer) noteRefusal(r *request.Context, rt request.Route, err error) {
	subjects := subjectsOf(r, rt)
	if denied, is := errors.AsType[*configservice.Denied](err); is && len(subjects) > 0 && denied.Key.DataID != "" {
		subjects = []mistakes.Subject{mistakes.Config(denied.Key, denied.Write)}
	}
	for _, s := range subjects {
		c := a.credentials(r)
		a.mistakes.Refuse(a.mistaken(r), s, mistakes.Shown{Token: c.Token, User: c.User, AccessKey: c.Signature.AccessKey}, err)
	}
}

// noteLogin leaves out people, who use the console and the command line.
func (a *authorizer) noteLogin(r *request.Context, claimed, proven string, err error) {
	switch {
	case r.Native:
	case err != nil && r.NeedsLogin():
		a.mistakes.RefuseLogin(a.mistaken(r), claimed, err)
	case err != nil:
		a.mistakes.RehearseLogin(a.mistaken(r), claimed, err)
	case r.NeedsLogin(): // requests that need no login are not heard, so their host would look silent
		a.mistakes.LoggedIn(a.mistaken(r), r.PeerHost(), proven)
	}
}

// rehearse remembers an application that needs no login, and that --auth would refuse. It passes a password or a signature unchecked.
func (a *authorizer) rehearse(r *request.Context, rt request.Route) {
	client := a.mistaken(r)
	// A real token may lack the permission for just one name, so each of its requests counts. Of the others a sample is enough.
	token := r.Optional("accessToken", "")
	mayBeReal := token != "" && token != accounts.PlaceholderToken || r.Gin.Request.Header["Authorization"] != nil
	if !mayBeReal && !a.mistakes.Samples(client, rt.Method, rt.Path, r.Start) {
		return
	}
	c := a.credentials(r)
	if c.Token == "" && !c.Empty() {
		return
	}
	for _, s := range subjectsOf(r, rt) {
		a.mistakes.Rehearse(client, s, c.Token)
	}
}

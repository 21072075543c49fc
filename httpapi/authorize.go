package httpapi

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"strconv"
	"strings"

	"github.com/hashicorp/go-hclog"

	"github.com/rollcall-io/rollcall/httpapi/audit"
	"github.com/rollcall-io/rollcall/httpapi/form"
	"github.com/rollcall-io/rollcall/httpapi/oncelog"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/httpapi/watch"
	"github.com/rollcall-io/rollcall/internal/observe/mistakes"
	"github.com/rollcall-io/rollcall/internal/protocol/contextpath"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/security/anonymous"
	"github.com/rollcall-io/rollcall/internal/security/auth"
	"github.com/rollcall-io/rollcall/internal/security/signin/outside"
)

// authority authenticates callers and says what they may do. It is safe for concurrent use; only
// Authenticate blocks, for a password that has to wait for its turn.
type authority interface {
	// Authenticate finds out who a caller is. The error is a refusal of auth, or says that this node
	// cannot tell now.
	Authenticate(ctx context.Context, c auth.Credentials) (auth.Identity, error)
	// Authorize, Administer and Present are nil when the caller may act on the resource, is
	// an administrator, is still who was authenticated. Errors are refusals.
	Authorize(id auth.Identity, action auth.Action, r auth.Resource) error
	Administer(id auth.Identity) error
	Present(id auth.Identity) error
	// AuthorizeAny is nil when the caller may act on some resource of a kind.
	AuthorizeAny(id auth.Identity, action auth.Action, kind auth.Kind) error
	AuthorizeSome(auth.Identity, auth.Action, auth.Resource) error
	// Claimed is the name under which credentials go into the audit log.
	Claimed(c auth.Credentials) string
	MayHold(c auth.Credentials) bool
}

// authorizer asks the authority for each request what its route declares. It is safe for
// concurrent use.
type authorizer struct {
	anonymous anonymous.Rule
	names     anonymous.Names
	authority authority
	proxies   auth.Proxies
	root      contextpath.Path
	metrics   *metrics
	mistakes  *mistakes.Log
	audit     func(ctx context.Context, action, target string, before, after any, err error) // nil when off
	log       hclog.Logger
	once      oncelog.Log // of its own: who guesses must not keep other things out of the log
}

// authorize refuses a request whose caller may not do what the route asks for. It runs
// on the node that takes the request, after its parameters were read; other nodes trust
// what a node forwards, which has shown that it belongs to the cluster. Neither the name
// of a client nor a header of its own choice is ever trusted.
func (a *authorizer) authorize(r *request.Context, want request.Access) error {
	recorded := want.Writes || want.Right == request.RightAdmin // the audit log also names who takes a backup
	if recorded {
		r.Origin.Addr = a.clientAddress(r)
		r.Origin.Agent, _ = r.AgentHeader()
	}
	if want.Right == request.RightNone {
		return nil
	}
	var err error
	if needsLogin(r, want) {
		err = a.check(r, want)
	} else if r.Native {
		a.recognize(r)
	}
	if why := outcome(err); why != nil && auth.Refused(why) && !errors.Is(why, auth.ErrDenied) {
		if c := a.credentials(r); !c.Empty() {
			a.record(r, audit.ActionRefused, c, "", why)
		}
	}
	if recorded {
		r.Origin.User = r.Caller.Name
	}
	return err
}

// recheck is for an open watch, whose caller may have lost a permission, or may need a login by now.
func (a *authorizer) recheck(r *request.Context, want request.Access) error {
	r.Anonymous = a.allowance(r)
	if !needsLogin(r, want) {
		return nil
	}
	return a.check(r, want)
}

// check authenticates the caller and asks for the permission.
func (a *authorizer) check(r *request.Context, want request.Access) error {
	shown := a.credentials(r)
	caller, err := a.authenticateRequired(r, shown)
	loggedInBefore := r.Native && shown.Token != "" // the error tells a person to log in again
	if auth.LacksAccount(err) && !loggedInBefore {
		return advise(r, err, want.Administration())
	}
	if err != nil {
		return err
	}
	r.Caller, r.Rights = caller, a.authority
	if err = a.permits(r, caller, want); err != nil {
		a.metrics.refused(err)
	}
	return err
}

// login authenticates a caller, and records that in the audit log.
func (a *authorizer) login(r *request.Context, c auth.Credentials) (auth.Identity, error) {
	c.Login = true
	authenticate := a.authenticateRequired
	if !r.NeedsLogin() {
		authenticate = a.authenticateOptional
	}
	id, err := authenticate(r, c)
	if why := outcome(err); (why == nil || auth.Refused(why)) && !c.Empty() {
		if r.NeedsLogin() || a.authority.MayHold(c) { // a fleet with unused credentials must not fill the log
			a.record(r, audit.ActionLogin, c, id.Name, why)
		}
		a.noteLogin(r, c.User, id.Name, why)
	}
	application := !r.Native && r.Caller.Name == "" // a person who logs in or changes a password knows the remedy
	if auth.Refused(err) && application && r.NeedsLogin() {
		err = advise(r, err, false)
	}
	return id, err
}

// unanswered is the error for a password that was found wrong, but whose turn did not come.
type unanswered interface {
	error
	Refusal() error
}

// outcome is what the audit log says of an error.
func outcome(err error) error {
	if wrong, is := errors.AsType[unanswered](err); is {
		return wrong.Refusal()
	}
	return err
}

// recordOutsideLogin is for a login that no password decided.
func (a *authorizer) recordOutsideLogin(r *request.Context, user string, err error) {
	if err != nil {
		a.metrics.refused(err)
	}
	a.record(r, audit.ActionLogin, auth.Credentials{}, user, err)
}

// record writes an access record.
func (a *authorizer) record(r *request.Context, action string, c auth.Credentials, user string, err error) {
	if a.audit == nil {
		return
	}
	if refusal, is := errors.AsType[*outside.Refusal](err); is {
		user = refusal.User
	}
	who := audit.Request{Method: r.Gin.Request.Method, Path: r.Gin.FullPath()}
	who.Origin.User, who.Origin.Addr = user, a.clientAddress(r)
	who.Origin.Agent, _ = r.AgentHeader()
	a.audit(audit.WithRequest(r.Context(), who), action, cmp.Or(user, a.authority.Claimed(c)), nil, nil, err)
}

// clientAddress is the peer of the connection, or the client that a trusted proxy names.
func (a *authorizer) clientAddress(r *request.Context) string {
	return a.proxies.Client(r.PeerHost(), r.Gin.Request.Header["X-Forwarded-For"])
}

// credentials are what a request shows. A token counts first, then a password, then a signature.
// A Basic header may be meant for a proxy, so it counts last. Only the parameters username and
// password yield to it: the account routes use them for another user.
// Password headers count before a signature in v3. Elsewhere they may be a gateway's own, and count after all else.
func (a *authorizer) credentials(r *request.Context) (c auth.Credentials) {
	header := r.Gin.Request.Header
	for _, text := range header["Authorization"] {
		if token, found := cutPrefixFold(text, "Bearer "); found {
			return auth.Credentials{Token: request.JavaTrim(token)}
		}
	}
	if c.Token = r.Optional("accessToken", ""); c.Token != "" {
		return c
	}
	user, password, basic := r.Gin.Request.BasicAuth()
	if !basic {
		c.User, _ = r.Params.Get("username")
		c.Password, _ = r.Params.Get("password")
	}
	shown := headerCredentials(r)
	if r.V3 && !shown.Empty() && (c.User == "" || strings.HasPrefix(a.root.Declared(r.Gin.FullPath()), request.V3Prefix+"auth/")) {
		return shown
	}
	if c.Empty() {
		c.Signature = a.signature(r)
	}
	switch {
	case c.Signature.AccessKey != "":
	case basic:
		c.User, c.Password = user, password
	case shown.Password != "" && !shown.Empty() && (c.User == "" || c.Password == "" || a.createsUser(r)):
		return shown
	}
	return c
}

// headerCredentials are those of nginx's module and of Nacos 3's maintainer client.
func headerCredentials(r *request.Context) auth.Credentials {
	get := r.Gin.Request.Header.Get // canonical names spare an allocation
	return auth.Credentials{Token: get("Accesstoken"), User: get("Username"), Password: get("Password")}
}

// createsUser is true where the parameters username and password cannot be the caller's.
func (a *authorizer) createsUser(r *request.Context) bool {
	path := strings.TrimSuffix(a.root.Declared(r.Gin.FullPath()), "/")
	return r.Gin.Request.Method == http.MethodPost && (path == request.AuthPrefix || path == request.AuthPrefix+"/users")
}

// signature reads headers, as the Go SDK sends them, or else parameters. Configurations have
// headers of their own.
func (a *authorizer) signature(r *request.Context) account.Signature {
	get := r.Gin.Request.Header.Get
	if isConfigPath(a.root.Declared(r.Gin.FullPath())) {
		return account.ConfigSignature(get, r.Either("tenant", "namespaceId", ""), r.Either("group", "groupName", ""))
	}
	if get("Spas-Accesskey") != "" && aiRoute.MatchString(r.Gin.FullPath()) {
		return aiSignature(r)
	}
	if get("ak") == "" {
		get = func(name string) string { return r.Optional(name, "") }
	}
	return account.Signature{AccessKey: get("ak"), Data: get("data"), MAC: get("signature")}
}

// authenticateRequired checks the credentials of a caller who needs a login.
func (a *authorizer) authenticateRequired(r *request.Context, c auth.Credentials) (auth.Identity, error) {
	if !c.Login && !r.Native {
		a.mistakes.Hear(a.clientAddress(r), r.Start)
	}
	return a.authenticate(r.Context(), r, c)
}

// authenticate asks the authority and counts a refusal. That tries are slowed is logged once for each
// address, never with the password.
func (a *authorizer) authenticate(ctx context.Context, r *request.Context, c auth.Credentials) (auth.Identity, error) {
	c.Address = a.clientAddress(r)
	id, err := a.authority.Authenticate(ctx, c)
	if err != nil {
		a.metrics.refused(err)
	}
	if slowed, is := errors.AsType[*auth.SlowedError](err); is && a.once.First(slowed.Place, r.Start) {
		// Only a known name: an unknown one may be a secret in the wrong field.
		name := strconv.QuoteToASCII(a.authority.Claimed(c))
		a.log.Warn("logins are slowed after too many wrong passwords", "user", name,
			"address", slowed.Place, "wait", slowed.Wait)
	}
	return id, err
}

func cutPrefixFold(s, prefix string) (rest string, found bool) {
	if len(s) < len(prefix) || !strings.EqualFold(s[:len(prefix)], prefix) {
		return s, false
	}
	return s[len(prefix):], true
}

// permits is nil when the caller has the right that a route asks for. A route whose
// declaration is missing is for administrators.
func (a *authorizer) permits(r *request.Context, caller auth.Identity, want request.Access) error {
	switch want.Right {
	case request.RightUser:
		return a.authority.Present(caller)
	case request.RightOwner:
		if name, _ := r.Params.Get("username"); name == caller.Name && caller.APIToken() == "" {
			return a.authority.Present(caller)
		}
		return a.authority.Administer(caller)
	}
	touched, found := resource(r, want.Right)
	if !found {
		return a.authority.Administer(caller)
	}
	action := auth.Read
	if want.Writes {
		action = auth.Write
	}
	return a.authority.Authorize(caller, action, touched)
}

// resource is what a request touches; found is false for what only administrators may.
// It is read as the handlers read it: what is checked here is what they act on.
func resource(r *request.Context, needed request.Right) (resource auth.Resource, found bool) {
	switch needed {
	case request.RightService:
		if form.RawServiceName(r) == "" {
			return auth.Namespace(form.Namespace(r)), true
		}
		return auth.Service(form.Service(r)), true
	case request.RightNamespace:
		return auth.Namespace(form.Namespace(r)), true
	case request.RightNative:
		if key, one := watch.Service(r); one {
			return auth.Service(key), true
		}
		return auth.Namespace(watch.Namespace(r)), true
	case request.RightDom:
		return auth.Service(form.DomService(r, r.Optional("dom", ""))), true
	case request.RightStatusKey:
		text, _ := r.Params.Get("key")
		if r.V2 {
			text = form.PathKey(r)
		}
		return auth.Service(form.StatusKey(text)), true
	case request.RightEverywhere:
		if id := r.Optional("namespaceId", ""); id != "" {
			return auth.Namespace(id), true
		}
		return auth.Namespace(auth.Any), true
	case request.RightAllNamespaces:
		return auth.Namespace(auth.Any), true
	}
	return auth.Resource{}, false
}

// failAuth answers a refusal of authorize as Nacos' filter does, with an error page, in
// the open API too; handled is false for every other error.
func failAuth(r *request.Context, err error) (handled bool) {
	if r.Native || !auth.Refused(err) {
		return false
	}
	_ = errorPage(r, http.StatusForbidden, err.Error())
	return true
}

package httpapi

import (
	"context"
	"errors"
	"net/netip"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/httpapi/audit"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/security/anonymous"
	"github.com/rollcall-io/rollcall/internal/security/auth"
)

// optionalWait bounds the wait for a password's turn where no login is needed.
// The config client of the Java SDK 1.4 gives up on a login after 3 s.
const optionalWait = time.Second

// allowance is what the sender of a request may do without a login.
func (a *authorizer) allowance(r *request.Context) anonymous.Allowance {
	req := r.Gin.Request
	peer, _ := netip.ParseAddrPort(req.RemoteAddr) // an invalid address counts as another machine
	sent := func(name string) bool { return req.Header[name] != nil }
	// Forwarding headers matter only on loopback: every other address is another machine anyway.
	forwarded := peer.Addr().IsLoopback() && slices.ContainsFunc(anonymous.ForwardingHeaders, sent)
	allowance := a.anonymous(peer.Addr(), forwarded)
	if allowance >= anonymous.Use && a.names.Foreign(req) {
		return anonymous.ForeignPage
	}
	return allowance
}

// needsLogin reports whether the sender of a request must authenticate.
func needsLogin(r *request.Context, want request.Access) bool {
	return want.Right != request.RightNone && !r.Anonymous.Covers(want.Administration())
}

// advise adds the remedies to a refusal, and to the status line of its response.
func advise(r *request.Context, refusal error, administration bool) error {
	err := r.Anonymous.Advise(refusal, administration)
	if advised, is := errors.AsType[*anonymous.Advised](err); is {
		r.Gin.Header(apiv1.ReasonHeader, advised.Advice)
	}
	return err
}

// authenticateOptional checks credentials that the caller can do without. Many applications have a user and a password that
// no account matches, so an unknown user costs no hash, and a known one waits only briefly.
func (a *authorizer) authenticateOptional(r *request.Context, c auth.Credentials) (auth.Identity, error) {
	if !a.authority.MayHold(c) {
		return auth.Identity{}, auth.ErrUnknownUser
	}
	if c.Login && r.Native { // a person wants the token
		return a.authenticate(r.Context(), r, c)
	}
	ctx, cancel := context.WithTimeout(r.Context(), optionalWait)
	defer cancel()
	return a.authenticate(ctx, r, c)
}

// recognize sets the caller of a request to /api/v1 that needs no login, so that the audit log names the person.
// Wrong credentials count as none.
func (a *authorizer) recognize(r *request.Context) {
	c := a.credentials(r)
	if c.Empty() {
		return
	}
	caller, err := a.authenticateOptional(r, c)
	if err == nil {
		r.Caller = caller
	} else if why := outcome(err); auth.Refused(why) && c.Token == "" && a.authority.MayHold(c) { // it may be a guess
		a.record(r, audit.ActionRefused, c, "", why)
	}
}

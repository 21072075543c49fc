package server

import (
	"context"
	"encoding/json"
	"errors"
	"maps"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/httpapi/audit"
	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/protocol/gather"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/security/auth"
	"github.com/rollcall-io/rollcall/internal/security/signin"
	"github.com/rollcall-io/rollcall/internal/security/signin/outside"
)

func (o Options) signIn() signin.Settings {
	return signin.Settings{LDAP: o.LDAP, OIDC: o.OIDC, ExternalURL: o.ExternalURL}
}

func (o Options) validateSignIn(add complain) {
	if o.AuthMinPasswordLength < 0 || o.AuthMinPasswordLength > maxMinPassword {
		add("--auth-min-password-length %d: must be from 1 to %d", o.AuthMinPasswordLength, maxMinPassword)
	}
	u, err := url.Parse(o.ExternalURL)
	switch {
	case o.ExternalURL == "" && o.OIDC.On():
		add("--external-url: is needed with --oidc-issuer, which sends browsers back there")
	case o.ExternalURL == "":
	case err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Host == "" || u.User != nil || strings.ContainsAny(o.ExternalURL, "?# "):
		add("--external-url: must be like https://rollcall.example.com or https://example.com/rollcall, without a query or a password")
	case strings.HasSuffix(strings.TrimRight(u.Path, "/"), "/ui"):
		add("--external-url %q: leave out /ui", o.ExternalURL)
	}
}

// maxMinPassword leaves room below auth.MaxPassword.
const maxMinPassword = 64

func (n *Node) openSignIn() (err error) {
	n.signIn, err = signin.Open(n.opts.signIn(), peopleStore{n}, n.log.Named("sign-in"))
	return err
}

// authDirectory is nil without LDAP.
func (n *Node) authDirectory() auth.Directory {
	if !n.opts.LDAP.On() {
		return nil
	}
	return passwordDirectory{n.signIn}
}

// passwordDirectory is an auth.Directory.
type passwordDirectory struct{ people *signin.Service }

func (d passwordDirectory) SignIn(ctx context.Context, name, password string) (string, error) {
	user, err := d.people.SignIn(ctx, name, password)
	if errors.Is(err, outside.ErrNotProven) {
		err = auth.ErrUnknownUser
	}
	return user, err
}

// httpWriter is what HTTP requests commit their commands with.
func (n *Node) httpWriter() request.Proposer {
	if n.recorder == nil {
		return n.quotas
	}
	return n.recorder
}

// peopleStore is a signin.Store.
type peopleStore struct{ n *Node }

func (s peopleStore) Accounts() *account.Accounts { return s.n.state.Accounts() }

// loginCatchUp is how long a login waits for the leader before it goes by this node's state.
const loginCatchUp = 500 * time.Millisecond

func (s peopleStore) CatchUp(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, loginCatchUp)
	defer cancel()
	if index, err := s.n.raft.ReadIndex(ctx); err == nil {
		_ = s.n.state.WaitApplied(ctx, index) // logins go on without a majority
	}
}

func (s peopleStore) Enroll(ctx context.Context, c command.PersonSet) error {
	const login = "login" // it has several routes, and any request may carry a password
	ctx = audit.WithRequest(ctx, audit.Request{Origin: registry.Origin{User: c.Person.User}, Method: login, Path: login})
	_, err := s.n.httpWriter().Propose(ctx, c)
	return err
}

const (
	signInTopic = "sign-in"
	// signInCheckTimeout bounds a member's check of its sources.
	signInCheckTimeout = 6 * time.Second
)

func (n *Node) checkSignIn(ctx context.Context) apiv1.SignInChecks {
	ctx, cancel := context.WithTimeout(ctx, signInCheckTimeout)
	defer cancel()
	return apiv1.SignInChecks{Node: n.raft.ID(), Checks: n.signIn.Check(ctx), Failures: n.signIn.Failures()}
}

func (n *Node) answerSignInCheck(ctx context.Context, _ []byte) ([]byte, error) {
	return json.Marshal(n.checkSignIn(ctx))
}

func (n *Node) signInEndpoints() []rest.Endpoint {
	op := rest.Get("/sign-in/checks", "checkSignIn", "Have each member try the directory and the provider", request.AdminReads)
	return rest.Tagged("accounts", rest.JSON(op, func(c *rest.Call, _ *struct{}) ([]apiv1.SignInChecks, error) {
		own := make(chan apiv1.SignInChecks, 1)
		go func() { own <- n.checkSignIn(c) }()
		others := gather.Others[apiv1.SignInChecks](c, n.raft.QueryPeers, signInTopic, struct{}{}, signInCheckTimeout+time.Second)
		all := slices.AppendSeq([]apiv1.SignInChecks{<-own}, maps.Values(others))
		slices.SortFunc(all, func(a, b apiv1.SignInChecks) int { return strings.Compare(a.Node, b.Node) })
		return all, nil
	}))
}

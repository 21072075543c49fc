// Package signin turns a person whom the directory or the identity provider has proven into an account, for which package
// auth issues an ordinary token. It starts no goroutines, and opens no connection outside a call.
package signin

import (
	"context"
	"errors"
	"strings"
	"time"

	"github.com/hashicorp/go-hclog"
	"golang.org/x/time/rate"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/security/signin/directory"
	"github.com/rollcall-io/rollcall/internal/security/signin/openid"
	"github.com/rollcall-io/rollcall/internal/security/signin/outside"
)

// CallbackPath follows apiv1.Prefix in the URL to which the provider sends browsers back.
const CallbackPath = "/oidc/callback"

// Settings are a node's outside sources.
type Settings struct {
	LDAP directory.Settings
	OIDC openid.Settings
	// ExternalURL is where browsers reach the cluster.
	ExternalURL string
}

// Store is the replicated accounts.
type Store interface {
	Accounts() *account.Accounts
	// CatchUp waits briefly until Accounts has what was acknowledged anywhere. Without a leader it gives up.
	CatchUp(ctx context.Context)
	// Enroll commits what a login has changed, in the person's own name, and waits until this node has applied it.
	Enroll(ctx context.Context, c command.PersonSet) error
}

// Service is safe for concurrent use. With both sources off it only says so.
type Service struct {
	settings  Settings
	store     Store
	directory *directory.Directory // nil, as the next, when off
	provider  *openid.Provider
	// roles are the settings' mappings, keyed, by apiv1.SourceLDAP and apiv1.SourceOIDC.
	roles    map[string]outside.Mapping
	log      hclog.Logger
	warnings *rate.Limiter
	failures failures
}

// Open reads the files that valid settings name.
func Open(settings Settings, store Store, log hclog.Logger) (*Service, error) {
	s := &Service{settings: settings, store: store, log: log, warnings: rate.NewLimiter(0.1, 3), roles: map[string]outside.Mapping{
		apiv1.SourceLDAP: settings.LDAP.Roles.Keyed(directory.GroupKey), apiv1.SourceOIDC: settings.OIDC.Roles}}
	var ldapErr, oidcErr error
	if settings.LDAP.On() {
		s.directory, ldapErr = directory.Open(settings.LDAP, s.dependsOnGroups)
	}
	if settings.OIDC.On() {
		s.provider, oidcErr = openid.Open(settings.OIDC, settings.callback())
	}
	return s, errors.Join(ldapErr, oidcErr)
}

func (s Settings) callback() string {
	return strings.TrimRight(s.ExternalURL, "/") + apiv1.Prefix + CallbackPath
}

// Sources says which sources are on.
func (s *Service) Sources() apiv1.SignIn {
	sources := apiv1.SignIn{LDAP: s.directory != nil, OIDC: s.provider != nil}
	if sources.OIDC {
		sources.OIDCName = s.settings.OIDC.Name
	}
	return sources
}

// SignIn checks a password with the directory, which must be on, and returns the person's account name. A wrong name or
// password is an outside.ErrNotProven.
func (s *Service) SignIn(ctx context.Context, name, password string) (user string, err error) {
	p, err := s.directory.Prove(ctx, name, password)
	if err != nil {
		return "", s.logged(apiv1.SourceLDAP, err)
	}
	return s.enroll(ctx, p)
}

var errNoProvider = &apiv1.Error{Code: apiv1.CodeConflict, Message: "this node has no OpenID Connect provider (--oidc-issuer)"}

// Start begins a sign-in at the provider.
func (s *Service) Start(ctx context.Context, port int) (flow apiv1.OIDCFlow, err error) {
	key := s.store.Accounts().Key
	switch {
	case s.provider == nil:
		return flow, errNoProvider
	case key == "":
		return flow, &apiv1.Error{Code: apiv1.CodeUnavailable, Message: "accounts are not set up yet"}
	}
	flow.URL, flow.Flow, err = s.provider.Start(ctx, key, port)
	return flow, s.logged(apiv1.SourceOIDC, err)
}

// PortOf returns the port that Start was given; ok is false for a state that this cluster did not make.
func (s *Service) PortOf(state string) (port int, ok bool) {
	return openid.PortOf(s.keyOf(state), state)
}

// keyOf is the key under which a sign-in has begun, so that one outlasts a rotation. For any other state it is the present key.
func (s *Service) keyOf(state string) string {
	accounts := s.store.Accounts()
	for key := range accounts.Keys.AcceptedAt(time.Now().UnixMilli()) {
		if _, signed := openid.PortOf(key, state); signed {
			return key
		}
	}
	return accounts.Key
}

// Finish ends a sign-in that any node has started, and returns the person's account name.
func (s *Service) Finish(ctx context.Context, in apiv1.OIDCFinish) (user string, err error) {
	if s.provider == nil {
		return "", errNoProvider
	}
	p, err := s.provider.Finish(ctx, s.keyOf(in.State), in.Flow, in.State, in.Code)
	if err != nil {
		return "", s.logged(apiv1.SourceOIDC, err)
	}
	return s.enroll(ctx, p)
}

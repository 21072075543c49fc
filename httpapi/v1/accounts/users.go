// Package accounts answers the routes of users, roles and permissions of Nacos 1, and their
// counterparts in Nacos 3. It starts no goroutines.
package accounts

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/httpapi/internal/passwords"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/security/auth"
)

// Accounts answer the routes of users, roles and permissions, the login among them.
type Accounts struct {
	// Reader reads the state of this node.
	Reader Reader
	// Writer commits commands.
	Writer request.Proposer
	// Auth makes tokens and hashes.
	Auth Authority
	// StrictPasswordChange asks callers who change their own password for the present one.
	StrictPasswordChange bool
	// Authenticate checks the credentials that a request shows. It counts refusals.
	Authenticate func(r *request.Context, c auth.Credentials) (auth.Identity, error)
}

// Authority makes what accounts are kept and authenticated by. It is safe for concurrent use.
type Authority interface {
	// Hash is the hash under which a password is kept. It waits for its turn until ctx ends
	// at most. The error is an ErrInvalid for what can be no password.
	Hash(ctx context.Context, password string) (string, error)
	// Issue is a token for a caller that was authenticated, and whether it is an administrator. The
	// error is a refusal when that holds no longer.
	Issue(id auth.Identity) (token string, admin bool, err error)
	// TokenTTL is how long a token is good.
	TokenTTL() time.Duration
}

// Reader reads the accounts. It is safe for concurrent use and does not block.
type Reader interface {
	// Accounts are the users, roles and permissions; the value is immutable.
	Accounts() *account.Accounts
}

// Routes are the routes of accounts. Those of users exist under two prefixes, as in Nacos.
func (h *Accounts) Routes() []request.Route {
	return slices.Concat(h.userRoutesUnder(request.AuthPrefix), h.userRoutesUnder(request.AuthPrefix+"/users"),
		h.roleRoutes(), h.v3Routes())
}

func (h *Accounts) userRoutesUnder(prefix string) []request.Route {
	return []request.Route{
		request.Post(prefix+"/login", request.Login, h.login),
		request.Post(prefix+"/admin", request.Login, h.refuseFirstAdmin),
		request.Get(prefix, request.AdminReads, h.users),
		request.Get(prefix+"/search", request.AdminReads, h.searchUsers),
		request.Post(prefix, request.AdminWrite, h.createUser),
		request.Put(prefix, request.OwnWrite, h.updateUser),
		request.Delete(prefix, request.AdminWrite, h.deleteUser),
	}
}

// PlaceholderToken is what a client with wrong credentials gets for a token where it needs no login.
const PlaceholderToken = "AUTH_DISABLED"

// unprovenTTL makes such a client log in again soon: its account may be made in the meantime.
const unprovenTTL = time.Minute

// login is POST /auth/login. Where no login is needed, every one succeeds, so that clients that are
// configured with credentials work. A right password gets a real token, which stays good under --auth.
func (h *Accounts) login(r *request.Context) error {
	user, err := r.Bound("username")
	if err != nil {
		return err
	}
	password, err := r.Bound("password")
	if err != nil {
		return err
	}
	var token string
	var admin bool
	id, err := h.Authenticate(r, auth.Credentials{User: user, Password: password})
	if err == nil {
		token, admin, err = h.Auth.Issue(id)
	}
	switch {
	case !r.NeedsLogin() && token == "":
		return h.session(r, user, PlaceholderToken, true, unprovenTTL)
	case err != nil:
		return loginRefused(err)
	}
	return h.session(r, id.Name, token, admin, h.Auth.TokenTTL())
}

// refuseFirstAdmin responds as a Nacos that has its administrator. Before that, Nacos lets anybody set the first password.
func (h *Accounts) refuseFirstAdmin(r *request.Context) error {
	return request.Answer(r, result{Code: http.StatusConflict, Message: "have admin user cannot use it. Nothing was changed: " +
		"rollcall makes the account admin itself, with the password of --auth-admin-password-file, or else one that a node prints once on standard output"})
}

// loginRefused is a text, not the page that other refusals are.
func loginRefused(err error) error {
	if auth.Refused(err) {
		return &request.Error{Status: http.StatusForbidden, Text: err.Error(), Bare: true}
	}
	return err
}

func (h *Accounts) session(r *request.Context, user, token string, admin bool, ttl time.Duration) error {
	r.Gin.Writer.Header()["Authorization"] = []string{"Bearer " + token}
	r.Gin.Writer.Header()["Cache-Control"] = []string{"no-store"}
	return request.Answer(r, session{Token: token, TTL: int64(ttl.Seconds()), Admin: admin, User: user})
}

// session is what a login gives; TTL is in seconds.
type session struct {
	Token string `json:"accessToken"`
	TTL   int64  `json:"tokenTtl"`
	Admin bool   `json:"globalAdmin"`
	User  string `json:"username"`
}

// userRow is an account as lists show it. Password is always empty.
type userRow struct {
	Name     string `json:"username"`
	Password string `json:"password"`
}

// users is GET /auth/users. Nacos shows the hashes of passwords there; here they are "".
func (h *Accounts) users(r *request.Context) error {
	users := h.Reader.Accounts().Users
	if searches(r) {
		name := nameFilter(r, "username")
		users = matching(users, func(u account.User) bool { return name(u.Name) })
	}
	return accountPage(r, users, func(u account.User) userRow { return userRow{Name: u.Name} })
}

func (h *Accounts) searchUsers(r *request.Context) error {
	text, err := r.Bound("username")
	if err != nil {
		return err
	}
	var names []string
	for _, u := range h.Reader.Accounts().Users {
		names = append(names, u.Name)
	}
	return found(r, names, text)
}

func (h *Accounts) createUser(r *request.Context) error {
	u, err := h.userForm(r, "password")
	if err != nil {
		return err
	}
	_, err = h.Writer.Propose(r.Context(), command.UserCreate{User: u})
	if errors.Is(err, registry.ErrUserExists) {
		return request.Illegal("user '" + u.Name + "' already exist!")
	}
	return restOK(r, "create user ok!", err)
}

func (h *Accounts) updateUser(r *request.Context) error {
	u, err := h.userForm(r, "newPassword")
	if err != nil {
		return err
	}
	if err := h.provePresentPassword(r, u.Name); err != nil {
		return err
	}
	password, err := r.Bound("newPassword")
	if err != nil {
		return err
	}
	unchanged, err := passwords.IsPresent(r, h.Reader.Accounts, u.Name, password)
	if err == nil && !unchanged {
		// A caller who could take a wrong guess back by hanging up could try passwords with a token alone.
		_, err = h.Writer.Propose(context.WithoutCancel(r.Context()), command.UserUpdate{User: u})
	}
	if errors.Is(err, registry.ErrUserNotFound) {
		return request.Illegal("user " + u.Name + " not exist!")
	}
	return restOK(r, "update user ok!", err)
}

// userForm reads a name and a password and hashes the password.
func (h *Accounts) userForm(r *request.Context, passwordParam string) (u account.User, err error) {
	if u.Name, err = r.Bound("username"); err != nil {
		return u, err
	}
	password, err := r.Bound(passwordParam)
	if err != nil {
		return u, err
	}
	if err := auth.CheckPassword(passwordParam, password); err != nil {
		return u, err
	}
	if u.Hash, err = h.Auth.Hash(r.Context(), password); err != nil {
		return u, err
	}
	return u, account.ValidateUser(u)
}

func (h *Accounts) deleteUser(r *request.Context) error {
	name, err := r.Bound("username")
	if err != nil {
		return err
	}
	_, err = h.Writer.Propose(r.Context(), command.UserDelete{Name: name})
	if errors.Is(err, registry.ErrInvalid) {
		return request.Illegal("cannot delete admin: " + request.Shorten(name))
	}
	return restOK(r, "delete user ok!", err)
}

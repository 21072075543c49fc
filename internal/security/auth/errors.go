package auth

import (
	"errors"
	"fmt"
	"time"

	"github.com/rollcall-io/rollcall/internal/security/signin/outside"
)

// refusal is an error by its text, which clients see as it is.
type refusal string

// Error is the text.
func (r refusal) Error() string { return string(r) }

// EndsWithLogin reports whether the client's next login may end the refusal.
func (r refusal) EndsWithLogin() bool { return r == ErrTokenInvalid || r == ErrTokenExpired }

// Refusals, with the texts of Nacos 1.4.7.
var (
	// ErrUnknownUser says that no account proved itself: no credentials, no such user or
	// a wrong password. The last two are not told apart.
	ErrUnknownUser error = refusal("unknown user!")
	// ErrNoCredentials is the ErrUnknownUser of a caller who has sent none. It has the same text.
	ErrNoCredentials = fmt.Errorf("%w", ErrUnknownUser)
	// ErrTokenInvalid says that a token was not made with the cluster's key, or is revoked.
	ErrTokenInvalid error = refusal("token invalid!")
	// ErrTokenExpired says that a token is too old.
	ErrTokenExpired error = refusal("token expired!")
	// ErrDenied says that the account may not do that.
	ErrDenied error = refusal("authorization failed!")
)

// Refusals of signatures, which Nacos itself does not check.
var (
	// ErrSignatureInvalid says that the access key is unknown, the secret key is wrong, or the
	// signature names another service than the request.
	ErrSignatureInvalid error = refusal("signature invalid!")
	// ErrSignatureExpired says that the time of a right signature is outside ReplayWindow.
	ErrSignatureExpired error = refusal("signature expired! check the clocks of client and server")
)

// Refused tells whether an error says no to the caller, now and at every other node, in
// difference to one that says that this node cannot tell now. It matches all errors of
// the lists above, wrapped or not.
func Refused(err error) bool {
	var r refusal
	return errors.As(err, &r) || errors.As(err, new(*outside.Refusal))
}

// LacksAccount reports whether an error refuses a caller who may have no account at all. One whose token has expired has one.
func LacksAccount(err error) bool { return Refused(err) && !errors.Is(err, ErrTokenExpired) }

// SlowedError is an ErrUnknownUser after which the same user has to wait at the same
// address: there were too many wrong passwords. It shows the same text.
type SlowedError struct {
	// Wait is how long the next try waits before it is looked at.
	Wait time.Duration
	// Place is what counts as the address: one of IPv4, a network of IPv6.
	Place string
}

// Error is the text of ErrUnknownUser: a client is told no more than after the first try.
func (e *SlowedError) Error() string { return ErrUnknownUser.Error() }

// Unwrap makes it an ErrUnknownUser.
func (e *SlowedError) Unwrap() error { return ErrUnknownUser }

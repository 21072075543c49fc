package auth

import (
	"context"
	"fmt"
	"strings"
	"time"
	"unicode/utf8"

	"golang.org/x/crypto/bcrypt"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/account"
)

// DefaultCost is that of bcrypt for new passwords. Only tests change it.
var DefaultCost = bcrypt.DefaultCost

// Options of an Authority. Accounts is required.
type Options struct {
	// Accounts are the present accounts. It is called for every check and must be cheap.
	Accounts func() *account.Accounts
	// TokenTTL is how long a token is good; 0 means DefaultTokenTTL.
	TokenTTL time.Duration
	// Cost is bcrypt's; 0 means DefaultCost.
	Cost int
	// Now is the clock; nil means time.Now.
	Now func() time.Time
	// WallClock, unless nil, replaces Now for the dates of tokens, keys and signatures, which other nodes check too.
	WallClock func() time.Time
	// MinPassword is the least length of a new password, in characters.
	MinPassword int
	// Directory, unless nil, is asked for the names that have no local password.
	Directory Directory
	// TokenUsed, unless nil, is told whenever the holder of an API token is checked, also after the token's end. It must be cheap.
	TokenUsed func(t *account.APIToken, now time.Time)
	// CatchUp, unless nil, blocks until Accounts has every acknowledged change, or until its context ends.
	CatchUp func(context.Context) error
}

// DefaultTokenTTL is that of Nacos.
const DefaultTokenTTL = 18_000 * time.Second

// Authority proves callers. Its methods are safe for concurrent use.
type Authority struct {
	accounts func() *account.Accounts
	ttl      time.Duration
	cost     int
	now      func() time.Time
	wall     func() time.Time
	// matches tells whether a password has a hash: bcrypt, and in tests what takes a
	// known time.
	matches func(hash, password string) bool

	turns    turns
	proven   proven
	shortcut shortcut
	opened   openedTokens

	minPassword int
	directory   *directoryGate // nil without one
	renewals    renewals
	tokenUsed   func(*account.APIToken, time.Time) // may be nil
	catchUp     func(context.Context) error        // may be nil
}

// New makes an Authority.
func New(o Options) *Authority {
	if o.TokenTTL <= 0 {
		o.TokenTTL = DefaultTokenTTL
	}
	if o.Cost == 0 {
		o.Cost = DefaultCost
	}
	if o.Now == nil {
		o.Now = time.Now
	}
	a := &Authority{accounts: o.Accounts, ttl: o.TokenTTL, cost: o.Cost, now: o.Now, matches: matches, minPassword: max(o.MinPassword, 1)}
	a.wall = o.WallClock
	if a.wall == nil {
		a.wall = o.Now
	}
	a.tokenUsed = o.TokenUsed
	a.catchUp = o.CatchUp
	if o.Directory != nil {
		a.directory = newDirectoryGate(a, o.Directory)
	}
	a.turns.init(o.Now)
	a.proven.init()
	a.shortcut.init()
	return a
}

func matches(hash, password string) bool {
	return bcrypt.CompareHashAndPassword([]byte(hash), []byte(password)) == nil
}

// TokenTTL is how long a token is good.
func (a *Authority) TokenTTL() time.Duration { return a.ttl }

// MinPassword is the least length of a new password, in characters.
func (a *Authority) MinPassword() int { return a.minPassword }

// MaxPassword is the longest password that bcrypt takes, in bytes.
const MaxPassword = 72

// CheckPassword says whether a text can be a password: 1 to MaxPassword bytes, none of
// them zero. bcrypt looks at no byte after the 72nd, and a key with a zero byte is the same
// as others (`a` and `a`, zero, `a`). The error is an ErrInvalid of the given field that
// shows nothing of the password.
func CheckPassword(field, password string) error {
	if password == "" || len(password) > MaxPassword {
		return registry.Invalid(field, "", fmt.Sprintf("must have 1 to %d bytes", MaxPassword))
	}
	if strings.IndexByte(password, 0) >= 0 {
		return registry.Invalid(field, "", "must hold no zero byte")
	}
	return nil
}

// Hash is the hash under which a password is kept. The error is that of CheckPassword with
// the field `password`, an ErrInvalid for one below MinPassword, or that of a turn that did not come: see Password.
func (a *Authority) Hash(ctx context.Context, password string) (string, error) {
	if err := CheckPassword("password", password); err != nil {
		return "", err
	}
	if utf8.RuneCountInString(password) < a.minPassword {
		return "", registry.ErrInvalid.Because(fmt.Sprintf("the password must have at least %d characters", a.minPassword)).Caused(registry.CauseShortPassword, a.minPassword)
	}
	if err := a.turns.take(ctx, caller{}); err != nil {
		return "", err
	}
	defer a.turns.done()
	hash, err := bcrypt.GenerateFromPassword([]byte(password), a.cost)
	return string(hash), err
}

// Password proves a user by a password that came from an address. A password that was
// proven on this node passes at once, unless that user's is being guessed from the same address. Others wait for their
// turn until ctx ends or for maxWait at most, and after wrong tries of the same user or
// address a little more. The error is ErrUnknownUser, possibly as a *SlowedError; that of
// ctx; or registry.ErrOverloaded when the turn did not come.
func (a *Authority) Password(ctx context.Context, user, password, address string) (account.User, error) {
	return a.password(ctx, Credentials{User: user, Password: password, Address: address})
}

func (a *Authority) password(ctx context.Context, shown Credentials) (account.User, error) {
	user, password := shown.User, shown.Password
	// What no account can have costs no turn. It says nothing of any account.
	if CheckPassword("password", password) != nil || user == "" || len(user) > account.MaxUserName {
		return account.User{}, ErrUnknownUser
	}
	stored, _ := a.accounts().User(user)
	c, sum, missed := caller{user, place(shown.Address)}, a.proven.digest(password), false
	remembered, passes := a.proven.compare(stored, sum)
	if remembered && !shown.repeated {
		passes, missed = a.shortcut.try(c, sum, passes, a.now())
	}
	if passes {
		return stored, nil
	}
	if err := a.turns.take(ctx, c); err != nil {
		if missed {
			err = unansweredError{err}
		}
		return account.User{}, err
	}
	stored, right := a.check(user, password)
	if right {
		a.turns.right(c)
		return stored, nil
	}
	wait := a.turns.wrong(c)
	a.turns.hold(ctx)
	if wait > 0 {
		return account.User{}, &SlowedError{wait, c.address}
	}
	return account.User{}, ErrUnknownUser
}

// check compares a password in its turn, against the account as it is now. A user that is
// not there takes as long as one that is.
func (a *Authority) check(user, password string) (account.User, bool) {
	stored, found := a.accounts().User(user)
	if a.proven.has(stored, password) && found {
		return stored, true // proven while this one waited
	}
	hash := stored.Hash
	if !found {
		hash = nobody(a.cost)
	}
	if !a.matches(hash, password) || !found {
		return account.User{}, false
	}
	a.proven.add(stored, password)
	return stored, true
}

// nobody is a hash that no password is known for, of the given cost.
func nobody(cost int) string {
	return fmt.Sprintf("$2a$%02d$%s", cost, "7EqJtq98hPqEX7fNZaFWoO1mVSGTJhAGPiP0QcAaTFf1ZCQ2BgFqe")
}

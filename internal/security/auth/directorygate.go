package auth

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"strings"
	"sync"
	"time"
	"unicode"

	"golang.org/x/text/unicode/norm"

	"github.com/rollcall-io/rollcall/internal/registry/account"
)

const (
	// checksAtOnce bounds a node's connections to the directory.
	checksAtOnce = 8
	// checkEvery is the least time between two checks of one name and password. Logins in between share the next check.
	checkEvery = 250 * time.Millisecond
	// reuseFor is how long a check also counts for requests that carry the password instead of a token.
	reuseFor = time.Minute
)

// directoryGate keeps logins from flooding the directory. It has turns of its own, so a slow directory delays no local
// login. A login is always decided by a check that began after it came, so it sees the person's present groups. The gate
// has no goroutine: the first login that waits for a check runs it.
type directoryGate struct {
	authority *Authority
	directory Directory
	turns     turns
	shortcut  shortcut

	mu               sync.Mutex
	waiting, running map[secretID]*sharedCheck
	// right and other are the last checks. They are apart, so that wrong passwords displace no right one.
	right, other map[secretID]lastCheck
}

// secretID is a keyed digest of a name with a password.
type secretID [sha256.Size]byte

// sharedCheck is one question to the directory. The other fields are set before done is closed.
type sharedCheck struct {
	done      chan struct{}
	id        Identity
	err       error
	abandoned bool // the login that was to run it ended before its turn
}

// lastCheck has a zero id unless the person was accepted.
type lastCheck struct {
	id    Identity
	began time.Time
}

func newDirectoryGate(a *Authority, d Directory) *directoryGate {
	g := &directoryGate{authority: a, directory: d,
		waiting: map[secretID]*sharedCheck{}, running: map[secretID]*sharedCheck{},
		right: map[secretID]lastCheck{}, other: map[secretID]lastCheck{}}
	g.turns.init(a.now)
	g.shortcut.init()
	g.turns.atOnce = checksAtOnce
	return g
}

func (g *directoryGate) secretID(c Credentials) secretID {
	return g.authority.proven.digest(c.User + "\x00" + c.Password)
}

// recent is the last check of a secret, or zero if that is older than reuseFor.
func (g *directoryGate) recent(secret secretID) lastCheck {
	g.mu.Lock()
	defer g.mu.Unlock()
	if last := cmp.Or(g.right[secret], g.other[secret]); g.authority.now().Sub(last.began) < reuseFor {
		return last
	}
	return lastCheck{}
}

// remembered is whom a recent check proved by these credentials, or nobody.
func (g *directoryGate) remembered(name string, c Credentials) Identity {
	secret := g.secretID(c)
	id := g.recent(secret).id
	if c.repeated {
		return id
	}
	if passes, _ := g.shortcut.try(caller{guessed(name), place(c.Address)}, secret, id.Name != "", g.authority.now()); !passes {
		return Identity{}
	}
	return id
}

func (g *directoryGate) prove(ctx context.Context, name string, c Credentials) (Identity, error) {
	if !c.Login {
		if id := g.remembered(name, c); g.authority.Present(id) == nil {
			return id, nil
		}
	}
	secret := g.secretID(c)
	for {
		check, previous, mine := g.join(secret)
		if mine {
			check.id, check.err = g.run(ctx, secret, previous, name, c)
			check.abandoned = ctx.Err() != nil && errors.Is(check.err, ctx.Err())
			g.finish(secret, check)
			return check.id, check.err
		}
		select {
		case <-check.done:
			if !check.abandoned {
				return check.id, check.err
			}
		case <-ctx.Done():
			return Identity{}, ctx.Err()
		}
	}
}

// join returns the next check of a secret. If it is new, the caller must run it after the previous one, which may be nil.
func (g *directoryGate) join(secret secretID) (next, previous *sharedCheck, mine bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if next = g.waiting[secret]; next != nil {
		return next, nil, false
	}
	next = &sharedCheck{done: make(chan struct{})}
	g.waiting[secret] = next
	return next, g.running[secret], true
}

func (g *directoryGate) run(ctx context.Context, secret secretID, previous *sharedCheck, name string, c Credentials) (id Identity, err error) {
	who := caller{guessed(name), place(c.Address)}
	if err := g.awaitTurn(ctx, secret, previous, who); err != nil {
		return id, err
	}
	g.mu.Lock()
	g.running[secret] = g.waiting[secret]
	delete(g.waiting, secret)
	g.mu.Unlock()
	began := g.authority.now()
	// The check goes on if the caller hangs up. Otherwise that would make a guess free, and impatient clients would never get
	// past a server that hangs.
	user, err := g.directory.SignIn(context.WithoutCancel(ctx), name, c.Password)
	if err == nil {
		id, err = g.authority.SignedIn(user)
	}
	g.remember(secret, lastCheck{id, began})
	switch {
	case errors.Is(err, ErrUnknownUser):
		g.turns.wrong(who)
	case err == nil || Refused(err):
		g.turns.right(who)
	default:
		g.turns.done()
	}
	return id, err
}

// guessed is the name under which wrong passwords count. A directory takes many spellings for one name (RFC 4518), and
// each would otherwise have its own free tries.
func guessed(name string) string {
	return strings.Map(func(r rune) rune {
		if unicode.In(r, unicode.Z, unicode.C, unicode.M) {
			return -1
		}
		return unicode.ToLower(r)
	}, norm.NFKD.String(name))
}

func (g *directoryGate) awaitTurn(ctx context.Context, secret secretID, previous *sharedCheck, who caller) error {
	if previous != nil {
		select {
		case <-previous.done:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	if pause := g.recent(secret).began.Add(checkEvery).Sub(g.authority.now()); pause > 0 {
		select {
		case <-time.After(min(pause, checkEvery)):
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	return g.turns.take(ctx, who)
}

func (g *directoryGate) finish(secret secretID, check *sharedCheck) {
	g.mu.Lock()
	defer g.mu.Unlock()
	for _, checks := range []map[secretID]*sharedCheck{g.waiting, g.running} {
		if checks[secret] == check {
			delete(checks, secret)
		}
	}
	close(check.done)
}

func (g *directoryGate) remember(secret secretID, last lastCheck) {
	g.mu.Lock()
	defer g.mu.Unlock()
	delete(g.right, secret)
	delete(g.other, secret)
	checks := g.right
	if last.id.Name == "" {
		checks = g.other
	}
	for some := range checks {
		if len(checks) < account.MaxUsers {
			break
		}
		delete(checks, some)
	}
	checks[secret] = last
}

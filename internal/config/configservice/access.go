package configservice

import (
	"context"
	"errors"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/registry/account"
)

// Gate binds the service to the callers of one protocol. It belongs to the code that authenticates callers:
// handlers get an Access, never a Gate or the Service. It is safe for concurrent use.
type Gate struct {
	service *Service
	via     Proposer
	roster  Roster
}

// Gate makes a gate whose writes go through via. A protocol that lists no listeners needs no roster.
func (s *Service) Gate(via Proposer, roster Roster) *Gate { return &Gate{s, via, roster} }

// Principal is an authenticated caller.
type Principal struct {
	// Caller is nil for one who needs no login, and may read and write every key.
	Caller account.Caller
	// Drafter is the same caller in a protocol that has drafts. A Caller without it has no right to any.
	Drafter Drafter
	// Connection, unless nil, is told of each permission that the caller makes use of.
	Connection Connection
	// Admin may also erase histories, and see and release the hold.
	Admin bool
	// Native is for rollcall's own API, through which an import arrives, so it does not wait for one.
	Native bool
}

// Connection ends when a permission that it was told of is revoked.
type Connection interface{ Authorized(account.Grant) }

// For is the service as one caller may use it.
func (g *Gate) For(who Principal) Access { return Access{g, who} }

// Access is the service as one caller may use it. It checks each key against the accounts as they are
// at that moment. It is safe for concurrent use if its Principal is.
type Access struct {
	gate *Gate
	who  Principal
}

// Denied says that the caller was refused. Its text is that of its cause.
type Denied struct {
	// Key is zero if the refusal is not about one key.
	Key   config.Key
	Write bool
	Cause error
}

func (d *Denied) Error() string { return d.Cause.Error() }
func (d *Denied) Unwrap() error { return d.Cause }

// The causes of a Denied for what only administrators may.
var (
	ErrPurge = errors.New("only an administrator may erase the history of a configuration: log in as one")
	ErrHold  = errors.New("only an administrator may see or turn off empty-cluster protection")
)

// ask is the one place where the permission for a key is checked.
func (a Access) ask(k config.Key, write bool) error {
	if a.who.Caller == nil {
		return nil
	}
	grant, err := a.who.Caller.Config(k.Namespace, k.Group, k.DataID, write)
	if err == nil && a.who.Connection != nil {
		a.who.Connection.Authorized(grant)
	}
	return err
}

// permit checks the permission for a key. The error is a *Denied.
func (a Access) permit(k config.Key, write bool) error {
	if err := a.ask(k, write); err != nil {
		return &Denied{k, write, err}
	}
	return nil
}

// Name is the caller's, "" for one who needs no login.
func (a Access) Name() string {
	if a.who.Caller == nil {
		return ""
	}
	return a.who.Caller.Name()
}

// Protection is Service.Protection. Any caller may know it.
func (a Access) Protection() Protection { return a.gate.service.Protection() }

// Readable reports whether the caller may read a key.
func (a Access) Readable(k config.Key) bool { return a.ask(k, false) == nil }

// Reaches refuses a pattern of which the caller may read no key, whichever exist. In group and dataID `*`
// stands for any text. It never replaces Readable. The error is a *Denied.
func (a Access) Reaches(namespace, group, dataID string) error {
	if a.who.Caller == nil {
		return nil
	}
	grant, err := a.who.Caller.SomeConfig(namespace, group, dataID)
	if err != nil {
		return &Denied{Cause: err}
	}
	if a.who.Connection != nil {
		a.who.Connection.Authorized(grant)
	}
	return nil
}

// Entry is a key that a caller may read. It is meant for one request.
type Entry struct {
	gate   *Gate
	key    config.Key
	native bool
}

// Open checks that the caller may read a key. The error is a *Denied.
func (a Access) Open(k config.Key) (Entry, error) {
	if err := a.permit(k, false); err != nil {
		return Entry{}, err
	}
	return Entry{a.gate, k, a.who.Native}, nil
}

// Key is the key that was opened.
func (e Entry) Key() config.Key { return e.key }

// Read is the content that a client gets, and all that is stored under the key. A nil content
// without an error says that it is absent for certain. Errors: *config.Violation and Unavailable.
func (e Entry) Read(ctx context.Context, client *config.Client) (*config.Version, *config.Config, error) {
	return e.read(ctx, func(c *config.Config) *config.Version { return c.For(client) })
}

// ReadNamed returns one gray content, or for "" the formal one, whatever the client.
func (e Entry) ReadNamed(ctx context.Context, grayName string) (*config.Version, *config.Config, error) {
	return e.read(ctx, func(c *config.Config) *config.Version { return c.Content(grayName) })
}
